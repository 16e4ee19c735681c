import type { Runtime, Timers } from '@ml/runtime';
import { AwaitTrace, onAbort, timeoutSignal } from '@ml/runtime/internal';
import type { AnyMergeable } from '../../codecs/mergeable.ts';

/** Something that keeps an entry in the store and must stop with it, such as an instance of a ring. */
export interface StoreDependent {
  /** Called before the store leaves. The result must resolve promptly once `deadline` aborts. */
  leave(deadline: AbortSignal): Promise<void>;
  /** Called when the store closes. The dependent must stop its timers and tasks. */
  stop(): void;
  /**
   * Gets the async stack of each caller that awaits the store's leave. If that caller is one of the dependent's own
   * tasks, {@link leave} must not wait for it, or each would wait for the other.
   */
  onAwaited?(stack: string): void;
  /** Gets each value that a peer sends, even if the merge discards it. It must not write to the store synchronously. */
  onReceived?(key: string, value: AnyMergeable): void;
}

/** The dependents of one store. */
export class Dependents {
  readonly #runtime: Runtime;
  readonly #all = new Set<StoreDependent>();
  readonly #deadline = new AbortController();
  #leaving: Promise<unknown> | undefined;
  #isStopped: boolean = false;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  /**
   * Adds a dependent. If the store has already been told to {@link leave} or {@link stop}, the new dependent gets that
   * call at once.
   */
  add(dependent: StoreDependent): Disposable {
    this.#all.add(dependent);
    if (this.#isStopped) dependent.stop();
    else if (this.#leaving !== undefined) void this.#leave(dependent);
    return { [Symbol.dispose]: () => void this.#all.delete(dependent) };
  }

  onReceived(key: string, value: AnyMergeable): void {
    for (const dependent of this.#all) dependent.onReceived?.(key, value);
  }

  /**
   * Tells all dependents to leave, and waits for them. If it is called several times, the limit that ends first counts.
   * 0: no limit. Never rejects.
   */
  async leave(limitMs: number, timers: Timers = this.#runtime.timers): Promise<void> {
    using limit = timeoutSignal({ timers }, { limitMs, what: 'leaving the rings' });
    using _expiry = onAbort(limit.signal, ({ reason }) => this.#deadline.abort(reason));
    this.#leaving ??= Promise.all([...this.#all].map((dependent) => this.#leave(dependent)));
    await this.#leaving;
  }

  /** Wraps a promise that waits for {@link leave}, so that a task of a dependent can await it without a deadlock. */
  waitFor<T>(leaving: Promise<T>): Promise<T> {
    if (this.isEmpty) return leaving;
    return AwaitTrace.awaiting(leaving, (stack) => {
      for (const dependent of this.#all) dependent.onAwaited?.(stack);
    });
  }

  stop(): void {
    this.#isStopped = true;
    for (const dependent of this.#all) dependent.stop();
    this.#deadline.abort();
  }

  async #leave(dependent: StoreDependent): Promise<void> {
    try {
      await dependent.leave(this.#deadline.signal);
    } catch (err) {
      this.#runtime.log.error({ err }, 'leaving a ring failed');
    }
  }
}
