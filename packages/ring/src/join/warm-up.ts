import { errorMessage, type Runtime } from '@ml/runtime';
import { timeoutSignal, untilAborted } from '@ml/runtime/internal';
import type { InstanceDesc } from '../model/instance.ts';
import type { RingKey } from '../owners/owner.ts';
import { retry } from '../tasks/retry.ts';

/** What the `warmUp` hook gets. Both functions answer for the ring as it is at the call. */
export interface WarmUpContext {
  /** Aborts at `warmUpTimeoutMs`, when the instance leaves, and when this call of the hook has thrown. */
  readonly signal: AbortSignal;
  /**
   * Whether this instance will own the key. Other instances that are warming up are unknown, and may take some of these
   * keys.
   */
  readonly willOwn: (key: RingKey) => boolean;
  /**
   * The instance that owns the key until this instance enters the ring, to copy its data from; `undefined` if there is
   * none. It is never this instance: if this instance has just restarted after a crash, the result is the key's next
   * instance on the ring, which has the data only if you replicate it.
   */
  readonly currentOwner: (key: RingKey) => InstanceDesc | undefined;
}

export interface WarmUpOptions {
  readonly name: string;
  readonly runtime: Runtime;
  readonly hook: ((context: WarmUpContext) => unknown) | undefined;
  readonly timeoutMs: number | undefined;
}

/** Runs the program's `warmUp`, and says whether the instance must stay out of the ring for it. R-93 */
export class WarmUp {
  readonly #options: WarmUpOptions;
  #waitingFor: string | undefined;

  constructor(options: WarmUpOptions) {
    this.#options = options;
    this.#waitingFor = options.hook && 'the instance is warming up';
  }

  /** `undefined` once the instance may take keys. */
  get waitingFor(): string | undefined {
    return this.#waitingFor;
  }

  /** Resolves when the hook has succeeded, its time is up, or `left` aborts. Never rejects. */
  async run(lookups: Omit<WarmUpContext, 'signal'>, left: AbortSignal): Promise<void> {
    const { name: ring, runtime, hook, timeoutMs: limitMs = 0 } = this.#options;
    if (hook === undefined) return;
    const what = `the warm-up of ring ${JSON.stringify(ring)}`;
    using limit = timeoutSignal(runtime, { limitMs, what, signal: left });
    const report = (err: unknown): void => {
      runtime.log.error({ ring, err }, 'warming up failed');
      if (!limit.signal.aborted) this.#waitingFor = `warming up failed: ${errorMessage(err)}`;
    };
    const { signal } = limit;
    const done = retry((attempt) => hook({ signal: attempt, ...lookups }), {
      runtime,
      signal,
      report,
    });
    try {
      await untilAborted(done, signal, what);
    } catch (err) {
      if (left.aborted) return;
      runtime.log.warn({ ring, err }, 'the instance takes its keys without a complete warm-up');
    }
    this.#waitingFor = undefined;
  }
}
