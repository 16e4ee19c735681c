import { throwIfAborted } from './abort.ts';
import type { Random } from './random.ts';
import type { Runtime } from './runtime.ts';
import { sleep } from './sleep.ts';

/** Options of {@link Backoff}. */
export interface BackoffOptions {
  /** The shortest wait. */
  readonly minMs: number;
  /** The longest wait. */
  readonly maxMs: number;
  /** How many attempts are allowed. 0: any number. */
  readonly maxRetries: number;
}

/**
 * Waits between attempts, each about twice as long as the one before. The k-th one, counted from 0, is a random time from
 * min * 2^k to min * 2^(k+1), and never longer than max. As `backoff` in dskit.
 */
export class Backoff {
  readonly #options: BackoffOptions;
  readonly #random: Random;
  #retries = 0;
  #factor = 1;

  constructor(options: BackoffOptions, random: Random) {
    this.#options = options;
    this.#random = random;
  }

  /** Whether another attempt is allowed. */
  get ongoing(): boolean {
    return this.#options.maxRetries === 0 || this.#retries < this.#options.maxRetries;
  }

  /** How many attempts have failed. */
  get retries(): number {
    return this.#retries;
  }

  /** To be called after a failed attempt. Waits, unless it was the last one. */
  async wait(
    runtime: Pick<Runtime, 'timers'>,
    options: { readonly signal?: AbortSignal | undefined } = {},
  ): Promise<void> {
    throwIfAborted(options.signal, 'waiting for the next attempt');
    const delayMs = this.nextDelayMs();
    if (this.ongoing) await sleep(runtime, delayMs, options);
  }

  /** Counts a failed attempt and returns how long to wait. */
  nextDelayMs(): number {
    const { minMs, maxMs } = this.#options;
    const lowMs = Math.min(minMs * this.#factor, maxMs);
    const highMs = Math.min(2 * lowMs, maxMs);
    if (highMs > 0 && highMs < maxMs) this.#factor *= 2;
    this.#retries++;
    return lowMs + this.#random.float() * (highMs - lowMs);
  }

  /** Starts again with the shortest wait and no failed attempts. */
  reset(): void {
    this.#retries = 0;
    this.#factor = 1;
  }
}
