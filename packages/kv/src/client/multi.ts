import { type Gauge, noMetrics, type PromRegistry, type Registerer } from '@ml/metrics';
import { asRegisterer } from '@ml/metrics/internal';
import { type Runtime, throwIfAborted } from '@ml/runtime';
import { checkOptions, interruptible, timeoutSignal } from '@ml/runtime/internal';
import { KvOptionsError } from '../errors.ts';
import type { KvClient } from './client.ts';

/** One of the two stores of a {@link MultiKv}. */
export interface MultiKvStore<T> {
  /** The kind of store: `memberlist` or `inmemory`. Its name in metrics and for {@link MultiKv.configure}. */
  readonly name: string;
  readonly client: KvClient<T>;
}

/** Options of {@link multiKv}. */
export interface MultiKvOptions<T> {
  readonly primary: MultiKvStore<T>;
  readonly secondary: MultiKvStore<T>;
  /** Also write to the other store after each successful CAS. Default false. As -<prefix>.multi.mirror-enabled in dskit. */
  readonly mirrorEnabled?: boolean;
  /** Timeout for such a write, in milliseconds; 0: none. Default 2000. As -<prefix>.multi.mirror-timeout in dskit. */
  readonly mirrorTimeoutMs?: number;
  readonly runtime: Runtime;
  readonly metrics?: Registerer | PromRegistry;
}

/**
 * A client over two stores, to migrate from one to the other without downtime. Everything goes to the primary store. As
 * the multi client in dskit.
 */
export interface MultiKv<T> extends KvClient<T> {
  /** Name of the primary store. */
  readonly primary: string;
  readonly mirrorEnabled: boolean;
  /**
   * Switches the primary store and mirroring, with immediate effect. Watches continue on the new primary.
   * @throws {KvOptionsError} when neither store has that name; nothing is changed then
   */
  configure(change: { readonly primary?: string; readonly mirrorEnabled?: boolean }): void;
}

const DEFAULT_MIRROR_TIMEOUT_MS = 2000;

/**
 * A client over two stores, for a migration: it uses the primary and can mirror writes to the other.
 *
 * @throws {KvOptionsError} when the name of a store is empty or `multi`, or both names are the same
 */
export function multiKv<T>(options: MultiKvOptions<T>): MultiKv<T> {
  checkOptions('multiKv', options, {
    primary: true,
    secondary: true,
    mirrorEnabled: true,
    mirrorTimeoutMs: true,
    runtime: true,
    metrics: true,
  });
  const { primary, secondary } = options;
  for (const { name } of [primary, secondary]) {
    if (name === '') throw new KvOptionsError('a store of the multi client has an empty name');
    if (name === 'multi')
      throw new KvOptionsError('a multi client cannot use another multi client');
  }
  if (primary.name === secondary.name) {
    throw new KvOptionsError(
      `both stores of the multi client are called ${JSON.stringify(primary.name)}; use different names`,
    );
  }
  return new MultiClient(options);
}

class MultiClient<T> implements MultiKv<T> {
  readonly #options: MultiKvOptions<T>;
  readonly #primaryGauge: Gauge<'store'>;
  readonly #mirrorGauge: Gauge;
  readonly #mirrorWrites: { inc(): void };
  readonly #mirrorErrors: { inc(): void };
  #current: MultiKvStore<T>;
  #other: MultiKvStore<T>;
  #mirrorEnabled: boolean;
  /** Aborts when another store becomes the primary. */
  #switched = new AbortController();

  constructor(options: MultiKvOptions<T>) {
    const metrics = asRegisterer(options.metrics ?? noMetrics);
    this.#options = options;
    this.#current = options.primary;
    this.#other = options.secondary;
    this.#mirrorEnabled = options.mirrorEnabled ?? false;
    this.#primaryGauge = metrics.gauge({
      name: 'multikv_primary_store',
      aggregator: 'max',
      help: '1 for the primary store, 0 for the other one.',
      labels: ['store'],
    });
    this.#mirrorGauge = metrics.gauge({
      name: 'multikv_mirror_enabled',
      aggregator: 'max',
      help: '1 if writes are also sent to the other store, else 0.',
    });
    this.#mirrorWrites = metrics.counter({
      name: 'multikv_mirror_writes_total',
      help: 'Writes that were also sent to the other store.',
    });
    this.#mirrorErrors = metrics.counter({
      name: 'multikv_mirror_write_errors_total',
      help: 'Writes that failed on the other store.',
    });
    this.#showState();
  }

  get primary(): string {
    return this.#current.name;
  }

  get mirrorEnabled(): boolean {
    return this.#mirrorEnabled;
  }

  configure(change: { readonly primary?: string; readonly mirrorEnabled?: boolean }): void {
    const { primary = this.#current.name, mirrorEnabled = this.#mirrorEnabled } = change;
    const names = [this.#current.name, this.#other.name];
    if (!names.includes(primary)) {
      throw new KvOptionsError(
        `${JSON.stringify(primary)} is not a store of this multi client; it has ${names.join(' and ')}`,
      );
    }
    this.#mirrorEnabled = mirrorEnabled;
    if (primary !== this.#current.name) {
      [this.#current, this.#other] = [this.#other, this.#current];
      this.#options.runtime.log.info({ primary }, 'primary key-value store changed');
      const old = this.#switched;
      this.#switched = new AbortController();
      old.abort();
    }
    this.#showState();
  }

  get(key: string): Promise<T | undefined> {
    return this.#current.client.get(key);
  }

  list(prefix: string): Promise<readonly string[]> {
    return this.#current.client.list(prefix);
  }

  delete(key: string): Promise<void> {
    return this.#current.client.delete(key);
  }

  async cas(
    key: string,
    update: (current: T | undefined) => T | undefined,
    options?: { readonly signal?: AbortSignal },
  ): Promise<void> {
    const other = this.#other;
    let written: T | undefined;
    const remember = (current: T | undefined): T | undefined => {
      written = update(current);
      return written;
    };
    await this.#current.client.cas(key, remember, options);
    if (this.#mirrorEnabled && written !== undefined) await this.#mirror(other, key, written);
  }

  watchKey(key: string, options?: { readonly signal?: AbortSignal }): AsyncIterable<T | undefined> {
    return interruptible(options, (linked) =>
      this.#watch(linked.signal, (client, signal) => client.watchKey(key, { signal })),
    );
  }

  watchPrefix(
    prefix: string,
    options?: { readonly signal?: AbortSignal; readonly includeExisting?: boolean },
  ): AsyncGenerator<{ readonly key: string; readonly value: T | undefined }> {
    return interruptible(options, (linked) => this.#watchPrefix(prefix, linked));
  }

  async *#watchPrefix(
    prefix: string,
    options?: { readonly signal?: AbortSignal; readonly includeExisting?: boolean },
  ): AsyncGenerator<{ readonly key: string; readonly value: T | undefined }> {
    const known = new Set<string>();
    let hasSwitched = false;
    // After a switch, the reader's view comes from the previous store. So the keys that the new primary lacks are
    // reported as deleted, and all its existing keys are yielded again.
    const changes = this.#watch(options?.signal, async function* (client, signal) {
      const includeExisting = hasSwitched || options?.includeExisting === true;
      hasSwitched = true;
      for (const key of [...known]) {
        if ((await client.get(key)) === undefined) yield { key, value: undefined };
      }
      yield* client.watchPrefix(prefix, { signal, includeExisting });
    });
    for await (const change of changes) {
      if (change.value === undefined) known.delete(change.key);
      else known.add(change.key);
      yield change;
    }
  }

  /** Reads a watch of the primary store, and starts a new one when another store becomes the primary. */
  async *#watch<R>(
    signal: AbortSignal | undefined,
    open: (client: KvClient<T>, signal: AbortSignal) => AsyncIterable<R>,
  ): AsyncGenerator<R> {
    for (;;) {
      throwIfAborted(signal, 'a watch');
      const switched = this.#switched.signal;
      const either = signal === undefined ? switched : AbortSignal.any([signal, switched]);
      try {
        yield* open(this.#current.client, either);
        if (!switched.aborted) return;
      } catch (error) {
        if (!switched.aborted || signal?.aborted === true) throw error;
      }
    }
  }

  /** Sends a write to the other store. A failure is only counted and logged: the write itself has succeeded. */
  async #mirror(to: MultiKvStore<T>, key: string, value: T): Promise<void> {
    const { runtime, mirrorTimeoutMs = DEFAULT_MIRROR_TIMEOUT_MS } = this.#options;
    const what = 'writing to the other store';
    using limit = timeoutSignal(runtime, { limitMs: mirrorTimeoutMs, what });
    this.#mirrorWrites.inc();
    try {
      await to.client.cas(key, () => value, { signal: limit.signal });
    } catch (err) {
      this.#mirrorErrors.inc();
      runtime.log.warn({ key, store: to.name, err }, 'write to the other store failed');
    }
  }

  #showState(): void {
    this.#primaryGauge.labels({ store: this.#current.name }).set(1);
    this.#primaryGauge.labels({ store: this.#other.name }).set(0);
    this.#mirrorGauge.set(this.#mirrorEnabled ? 1 : 0);
  }
}
