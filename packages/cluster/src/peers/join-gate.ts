import { KvClosedError } from '@ml/kv';
import { NotReadyInTimeError, type Runtime, sleep } from '@ml/runtime';
import { rejectIfStalled } from '@ml/runtime/internal';

const POLL_MS = 20;

export interface JoinGateOptions {
  readonly runtime: Runtime;
  /** Aborts when the cluster is closed. */
  readonly signal: AbortSignal;
  /** The store's `joinWaitMs`. 0: no limit. */
  readonly limitMs: number;
  /** Why the member has not met its cluster. */
  readonly waitingFor: () => string | undefined;
}

/**
 * Holds calls back until the member has joined its cluster or counts as the first. Before that, it would own every key,
 * and read every key as absent.
 */
export class JoinGate {
  readonly #options: JoinGateOptions;
  #isOpen: boolean = false;
  #opening: Promise<void> | undefined;

  constructor(options: JoinGateOptions) {
    this.#options = options;
  }

  /** Undefined once the gate is open or the cluster is closed. One promise for all calls, so that they keep their order. Never rejects. */
  get opening(): Promise<void> | undefined {
    const { signal, waitingFor } = this.#options;
    this.#isOpen ||= this.#opening === undefined && waitingFor() === undefined;
    if (this.#isOpen || signal.aborted) return undefined;
    this.#opening ??= this.#poll();
    return this.#opening;
  }

  /** Undefined once the gate is open. @throws {NotReadyInTimeError} after the limit, with the reason @throws {KvClosedError} */
  wait(): Promise<void> | undefined {
    const { opening } = this;
    if (this.#isOpen) return undefined;
    const { runtime, limitMs, waitingFor } = this.#options;
    return new Promise((resolve, reject) => {
      const onLate = (): void => {
        const reason = waitingFor();
        if (reason !== undefined) reject(new NotReadyInTimeError(reason));
      };
      const hasLimit = limitMs > 0 && Number.isFinite(limitMs);
      const limit = hasLimit ? runtime.timers.after(limitMs, onLate) : undefined;
      const stall = rejectIfStalled(runtime.timers, { waitingFor, reject });
      void Promise.resolve(opening).then(() => {
        limit?.[Symbol.dispose]();
        stall?.[Symbol.dispose]();
        if (this.#isOpen) resolve();
        else reject(new KvClosedError());
      });
    });
  }

  async #poll(): Promise<void> {
    const { runtime, signal, waitingFor } = this.#options;
    while (!this.#isOpen && !signal.aborted) {
      await sleep(runtime, POLL_MS, { signal }).catch((_closed) => {});
      this.#isOpen = waitingFor() === undefined;
    }
  }
}
