import type { Clock } from '@ml/runtime';

/**
 * The clock that orders writes. It runs with the monotonic clock, and jumps forward to the wall clock or to another
 * member's write clock whenever that is ahead. So members that talk to each other agree on it to within the network's
 * latency, whatever their clock skew, and it never goes back.
 */
export class WriteClock {
  readonly #clock: Clock;
  #offsetMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** How far it is ahead of the monotonic clock. Only grows. */
  get offsetMs(): number {
    return this.#offsetMs;
  }

  /** Unix milliseconds, with a fraction. */
  read(): number {
    return this.observe(this.#clock.unixMs());
  }

  /** Takes note of a reading of another clock, and returns the time. */
  observe(unixMs: number): number {
    const now = this.#clock.now();
    this.#offsetMs = Math.max(this.#offsetMs, unixMs - now);
    return Math.max(unixMs, now + this.#offsetMs);
  }
}
