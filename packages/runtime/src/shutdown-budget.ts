import { timeoutSignal, untilAborted } from './abort.ts';
import { TimeoutError } from './errors.ts';
import { optionRules } from './option-rules.ts';
import { checkOptions } from './options.ts';
import { isRecord } from './record.ts';
import type { Runtime } from './runtime.ts';

/** Kubernetes kills a pod 30 seconds after SIGTERM. */
const DEFAULT_TIMEOUT_MS = 25_000;
/** The end of the timeout that draining cannot take from leaving, and that leaving cannot take from closing. */
const RESERVES_MS = { drain: 5000, leave: 1000, close: 0 };

/** Options of `shutdown()`. */
export interface ShutdownOptions {
  /** The timeout of the whole shutdown, in milliseconds; 0: none. Keep it below the platform's grace period. Default 25,000. */
  readonly timeoutMs?: number | undefined;
}

/** Divides the timeout of a shutdown among its phases. For the other `@ml` packages. */
export class ShutdownBudget {
  readonly #runtime: Runtime;
  readonly #endsAt: number;

  /** A wrong option is only logged, because it must not prevent the shutdown. */
  constructor(runtime: Runtime, given: ShutdownOptions | undefined) {
    // As a signal listener, `shutdown` gets the name of the signal.
    const options: ShutdownOptions = isRecord(given) ? given : {};
    checkOptions('shutdown', options, { timeoutMs: optionRules.nonNegative });
    const { timeoutMs = DEFAULT_TIMEOUT_MS } = options;
    this.#runtime = runtime;
    this.#endsAt =
      runtime.clock.now() + ((timeoutMs >= 0 ? timeoutMs : DEFAULT_TIMEOUT_MS) || Infinity);
  }

  /** The milliseconds that a phase has from now on; 0: no limit. Later phases keep at most a third of what is left. */
  timeFor(phase: 'drain' | 'leave' | 'close'): number {
    const leftMs = this.#endsAt - this.#runtime.clock.now();
    if (!Number.isFinite(leftMs)) return 0;
    return Math.max(1, Math.round(leftMs - Math.min(RESERVES_MS[phase], leftMs / 3)));
  }

  /** Waits for `work`, for at most `limitMs`. Never rejects: a failure or a timeout is logged. */
  async step(what: string, limitMs: number, work: (signal: AbortSignal) => unknown): Promise<void> {
    const { log } = this.#runtime;
    using limit = timeoutSignal(this.#runtime, { limitMs, what });
    try {
      await untilAborted(Promise.resolve(work(limit.signal)), limit.signal, what);
    } catch (err) {
      if (err instanceof TimeoutError && limit.signal.aborted) {
        log.warn({ step: what, limitMs }, 'shutdown ran out of time: raise its timeoutMs');
      } else {
        log.error({ step: what, err }, 'a step of the shutdown failed');
      }
    }
  }
}
