import type { Clock } from '@ml/runtime';
import { RateLimiter } from './rate-limiter.ts';

/**
 * The most CPU time that an address can use in a burst. It also caps what one piece of work is charged: work is timed
 * by the clock, so a pause of the process during the work would otherwise count as CPU time.
 */
const BURST_MS = 1000;

/** What the log says when an address has used up its share. */
export const CPU_LIMIT_TEXT =
  'ignoring most messages of an address that took too much CPU time: see the option cpuPercentPerAddress';

/**
 * The CPU time that each address may use. From an address that has used more, only small packets with probes and
 * membership updates are accepted until it has time left again. So expensive messages of one sender do not hold up
 * those of the others. G-57
 */
export class CpuBudget {
  readonly #clock: Clock;
  readonly #limiter: RateLimiter;

  /** Each address may use `percent` percent of one CPU core. */
  constructor(clock: Clock, percent: number) {
    this.#clock = clock;
    this.#limiter = new RateLimiter({ perS: percent * 10, burst: BURST_MS });
  }

  /** Whether `host` has time left. */
  allows(host: string): boolean {
    return this.#limiter.waitMs(this.#clock.now(), host) === 0;
  }

  /** Does work for `host`, and counts the time that it takes. */
  run<T>(host: string, work: () => T): T {
    const startedAt = this.#clock.now();
    try {
      return work();
    } finally {
      // In a simulation with virtual time, the work takes 0 ms.
      const ms = this.#clock.now() - startedAt;
      if (ms > 0) this.spend(host, ms);
    }
  }

  /** Counts time that was spent for `host`. */
  spend(host: string, ms: number): void {
    this.#limiter.spend(this.#clock.now(), Math.min(BURST_MS, ms), host);
  }
}
