import type { Clock } from '@ml/runtime';

/**
 * The lag that {@link HeartbeatClock} ignores, as a fraction of the heartbeat timeout. Holding the clock back delays
 * the detection of a crash, so it is done only for the lag beyond this. A lag this small does not make a running
 * instance's heartbeat expire.
 */
const TOLERATED_SHARE = 1 / 4;
/**
 * The clock is held back by at most this much for lag. A copy of the ring that is further behind says nothing about who
 * is healthy, and lookups should fail.
 */
const MAX_HOLD_MS = 60_000;

/**
 * The wall clock by which heartbeats age. It is held back while this process lags in reading gossip, because otherwise
 * heartbeats that wait unread would make their instances look unhealthy. It is also held back after a step forward, as
 * when a laptop wakes, until the instances have had time for a new heartbeat. R-90
 */
export class HeartbeatClock implements Clock {
  /** The clock that is never held back. */
  readonly real: Clock;
  readonly #behindMs: () => number;
  readonly #toleratedMs: number;
  /**
   * How long a forward step of the wall clock is ignored. It is shorter than the timeout, so that it ends before any
   * heartbeat from after the step can expire.
   */
  readonly #stepHoldMs: number;
  #readAtUnixMs = 0;
  #readAt = Number.NEGATIVE_INFINITY;
  #heldMs = 0;
  /** The last step of the wall clock, and the monotonic time until which it is ignored. */
  #step = { ms: 0, until: 0 };

  constructor(clock: Clock, behindMs: () => number, heartbeatTimeoutMs: number) {
    this.real = clock;
    this.#behindMs = behindMs;
    this.#toleratedMs = heartbeatTimeoutMs * TOLERATED_SHARE;
    this.#stepHoldMs = heartbeatTimeoutMs - this.#toleratedMs;
  }

  now(): number {
    return this.real.now();
  }

  unixMs(): number {
    const nowUnixMs = this.real.unixMs();
    if (nowUnixMs !== this.#readAtUnixMs) this.#advance(nowUnixMs);
    return nowUnixMs - this.#heldMs;
  }

  /** The step forward of the wall clock that this clock still ignores, or 0. */
  ignoredStepMs(): number {
    this.unixMs();
    return this.now() < this.#step.until ? Math.max(0, this.#step.ms) : 0;
  }

  #advance(nowUnixMs: number): void {
    const now = this.real.now();
    const stepMs = Math.floor(nowUnixMs - this.#readAtUnixMs - (now - this.#readAt));
    if (Math.abs(stepMs) > this.#toleratedMs)
      this.#step = { ms: stepMs, until: this.#readAt + this.#stepHoldMs };
    const lagMs = Math.min(MAX_HOLD_MS, Math.ceil(this.#behindMs() - this.#toleratedMs));
    const holdMs = Math.max(lagMs, now < this.#step.until ? this.#step.ms : 0);
    // The hold-back may grow only as fast as real time passes, so this clock can stand still, but a hold-back never
    // turns it back. Otherwise an expired heartbeat would become fresh again when a lag spike begins.
    const standstillMs = this.#heldMs + nowUnixMs - this.#readAtUnixMs;
    this.#heldMs = Math.max(0, Math.min(holdMs, standstillMs));
    this.#readAtUnixMs = nowUnixMs;
    this.#readAt = now;
  }
}
