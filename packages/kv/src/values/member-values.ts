import type { Counter } from '@ml/metrics';
import {
  abortReason,
  checkOptions,
  Deferred,
  type LimitedLog,
  onAbort,
  optionRules,
  type Runtime,
  type Timer,
  throwIfAborted,
} from '@ml/runtime';
import type { KvStore } from '../store/store.ts';
import { valuesCodec } from './codec.ts';
import type { ValuesFile } from './file-format.ts';
import { PendingDeletes } from './pending-deletes.ts';
import { ValuesSaver } from './saver.ts';
import { ValueIndex, valuesIn } from './value-index.ts';
import {
  type Lifecycle,
  refuseOption,
  type Values,
  type ValuesOptions,
  type ValuesSource,
  ValuesView,
} from './values.ts';

/** How often the calls that wait ask whether the member has joined. */
const POLL_MS = 100;
/** A longer wait is explained in the log. */
const EXPLAIN_MS = 3000;
const WHAT = 'waiting for the values';

const OPTIONS = {
  prefix: optionRules.string,
  schema: optionRules.withMethod('parse', "a schema with parse(), such as zod's"),
};

export interface MemberValuesOptions {
  /** As `MemberlistKv`. */
  readonly kv: {
    readonly label: string;
    readonly runtime: Runtime;
    readonly waitingFor: string | undefined;
    client(codec: typeof valuesCodec): ValuesSource['client'];
  };
  readonly store: KvStore;
  readonly lifecycle: Lifecycle;
  readonly log: LimitedLog;
  readonly file: ValuesFile | undefined;
  readonly saveFailures: () => Counter;
  readonly stampWrite: ValuesSource['stampWrite'];
}

/** The plain values of one member: the wait for the join, and the values file. */
export class MemberValues {
  readonly #options: MemberValuesOptions;
  readonly #saver: ValuesSaver | undefined;
  /** Made at the first use, so that a member that only relays values does no work for them. */
  #source: ValuesSource | undefined;
  #isLoaded: boolean = false;
  /** The calls that wait for the join, in their order. */
  readonly #waiting = new Set<Deferred<void>>();
  #poll: Timer | undefined;

  constructor(options: MemberValuesOptions) {
    const { kv, store, log, file, saveFailures } = options;
    this.#options = options;
    this.#saver =
      file &&
      new ValuesSaver({
        file,
        store,
        log,
        label: kv.label,
        runtime: kv.runtime,
        failures: saveFailures(),
        isKnown: () => this.#waitingFor() === undefined,
      });
  }

  /** @throws {KvOptionsError} */
  view<T, Input>(options: ValuesOptions<T, Input>): Values<T, Input> {
    checkOptions('values', options, OPTIONS, { refuse: refuseOption });
    const { kv, store, lifecycle, log } = this.#options;
    this.#source ??= {
      index: new ValueIndex(store),
      deletes: new PendingDeletes(store, log),
      saver: this.#saver,
      client: kv.client(valuesCodec),
      hasOwnCodec: store.codecs.get(valuesCodec.id) !== valuesCodec,
      lifecycle,
      runtime: kv.runtime,
      log,
      stampWrite: this.#options.stampWrite,
      refused: new Map(),
      waitingFor: () => this.#waitingFor(),
      known: (signal) => this.#known(signal),
    };
    return new ValuesView<T>(this.#source, options);
  }

  /** Loads the values file. Call it before the member gossips. @throws {ValuesFileError} */
  async load(): Promise<void> {
    this.#isLoaded = (await this.#saver?.open()) ?? false;
  }

  /** Whether there are values, and no file for them. */
  get wouldBeLost(): boolean {
    return this.#saver === undefined && valuesIn(this.#options.store).values.size > 0;
  }

  /** Call it when the member stops, and no other is known to hold its values. */
  warnIfLost(): void {
    const { kv, store } = this.#options;
    if (!this.wouldBeLost) return;
    kv.runtime.log.warn(
      { values: valuesIn(store).values.size },
      'the last member that holds the values stops, and they are lost: a values file would keep them',
    );
  }

  /** Never rejects. */
  async close(): Promise<void> {
    this.#release();
    await this.#saver?.close();
  }

  #waitingFor(): string | undefined {
    const { kv, lifecycle } = this.#options;
    return this.#isLoaded && lifecycle.hasRun ? undefined : kv.waitingFor;
  }

  /** Each caller resumes one microtask after its release, so a later call cannot overtake an earlier one. */
  #known(signal: AbortSignal | undefined): Promise<void> {
    throwIfAborted(signal, WHAT);
    const call = new Deferred<void>();
    this.#waiting.add(call);
    if (this.#release()) return call.promise;
    if (this.#waiting.size === 1) this.#startPolling();
    const link = onAbort(signal, (aborted) => {
      call.reject(abortReason(aborted, WHAT));
      this.#waiting.delete(call);
      if (this.#waiting.size === 0) this.#poll?.[Symbol.dispose]();
    });
    const unlink = (): void => link[Symbol.dispose]();
    call.promise.then(unlink, unlink);
    return call.promise;
  }

  /** Releases all waiting calls if the wait for the join is over. Returns whether it is over. */
  #release(): boolean {
    const { closed } = this.#options.lifecycle;
    if (!closed.aborted && this.#waitingFor() !== undefined) return false;
    this.#poll?.[Symbol.dispose]();
    this.#poll = undefined;
    for (const call of this.#waiting) {
      if (closed.aborted) call.reject(closed.reason);
      else call.resolve();
    }
    this.#waiting.clear();
    return true;
  }

  #startPolling(): void {
    const { kv, lifecycle, log } = this.#options;
    const poll = (waitedMs: number): void => {
      this.#poll?.[Symbol.dispose]();
      if (this.#release() || this.#waiting.size === 0) return;
      if (waitedMs >= EXPLAIN_MS)
        log.warn(
          { reason: this.#waitingFor() },
          'values wait until this member has joined, or for joinWaitMs',
        );
      this.#poll = kv.runtime.timers.after(POLL_MS, () => poll(waitedMs + POLL_MS));
    };
    lifecycle.started().then(
      () => poll(0),
      (_closed) => {},
    );
  }
}
