import type { Runtime } from '@ml/runtime';
import type { EncodedItems, States } from '../../store/states.ts';
import { inTurns } from '../../store/turns.ts';

/**
 * How long encoded items are kept. A member that was too slow to answer a join in time can then answer its repetition,
 * and a deploy does not encode all values for each newcomer.
 */
const KEEP_MS = 30_000;

/** Encodes the large values of full states, once for all push/pulls that overlap or follow each other closely. */
export class LargeStates implements Disposable {
  readonly #runtime: Runtime;
  readonly #states: States;
  #encoding: Promise<EncodedItems> | undefined;
  #last: EncodedItems | undefined;
  #expiry: Disposable | undefined;
  #isClosed: boolean = false;

  constructor(runtime: Runtime, states: States) {
    this.#runtime = runtime;
    this.#states = states;
  }

  encode(): Promise<EncodedItems> {
    this.#encoding ??= this.#encode().finally(() => {
      this.#encoding = undefined;
    });
    return this.#encoding;
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    this.#forget();
  }

  async #encode(): Promise<EncodedItems> {
    const items = await inTurns(this.#runtime, this.#states.encodeLarge(this.#last));
    this.#forget();
    if (this.#isClosed) return items;
    this.#last = items;
    this.#expiry = this.#runtime.timers.after(KEEP_MS, () => this.#forget());
    return items;
  }

  #forget(): void {
    this.#expiry?.[Symbol.dispose]();
    this.#last = undefined;
  }
}
