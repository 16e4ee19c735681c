import type { Runtime, Timer, Timers } from '@ml/runtime';
import { type EventLoop, MAX_TURN_MS } from './event-loop.ts';

/** A timer looks at the clock this often while it is slowed, because it can speed up again. */
const RECHECK_MS = 400;
const ROUNDING_ERROR_MS = 0.001;

/**
 * A clock for timeouts that must not fire on a member that is merely slow. It equals the monotonic clock until event loops lag.
 * Then it counts turns, of this member or of its slower peers, each as {@link MAX_TURN_MS}: 5 s become 25 turns.
 */
export class ProgressClock {
  /** For `sleep` and `timeoutSignal`. Only `after` runs on this clock. */
  readonly timers: Timers;
  readonly #runtime: Runtime;
  readonly #loop: EventLoop;
  /** The share of the running time that counts. */
  #rate = 1;
  #peerLagMs = 0;
  /** The running time and this clock's time when the rate last changed. */
  #origin = { runningMs: 0, ms: 0 };

  constructor(runtime: Runtime, loop: EventLoop) {
    this.#runtime = runtime;
    this.#loop = loop;
    this.timers = {
      after: (ms, run) => this.#after(ms, run),
      every: (ms, run, options) => runtime.timers.every(ms, run, options),
    };
  }

  /** The lag of the peer that it follows. */
  get peerLagMs(): number {
    return this.#peerLagMs;
  }

  now(monotonicMs: number = this.#runtime.clock.now()): number {
    const { runningMs, ms } = this.#origin;
    return ms + (this.#loop.runningMs(monotonicMs) - runningMs) * this.#rate;
  }

  /** How long to sleep before looking whether `ms` have passed on this clock. 0 if there is nothing to wait for. */
  sleepMs(ms: number): number {
    return ms < ROUNDING_ERROR_MS ? 0 : Math.min(ms / this.#rate, Math.max(ms, RECHECK_MS));
  }

  setPeerLag(now: number, lagMs: number): void {
    this.#peerLagMs = lagMs;
    // The running time leaves out this member's own lag already.
    const rate = Math.min(1, Math.max(MAX_TURN_MS, this.#loop.sustainedLagMs) / lagMs);
    if (rate === this.#rate) return;
    this.#origin = { runningMs: this.#loop.runningMs(now), ms: this.now(now) };
    this.#rate = rate;
  }

  #after(ms: number, run: () => void): Timer {
    const { timers } = this.#runtime;
    const endsAt = this.now() + ms;
    const check = (): void => {
      const sleepMs = this.sleepMs(endsAt - this.now());
      if (sleepMs > 0) timer = timers.after(sleepMs, check);
      else run();
    };
    let timer = timers.after(ms, check);
    return { deadline: timer.deadline, [Symbol.dispose]: () => timer[Symbol.dispose]() };
  }
}
