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
  readonly #maxMs: number;
  readonly #maxRetries: number;
  readonly #random: Random;
  #retries = 0;
  #lowMs: number;
  #highMs: number;

  constructor({ minMs, maxMs, maxRetries }: BackoffOptions, random: Random) {
    this.#maxMs = maxMs;
    this.#maxRetries = maxRetries;
    this.#random = random;
    this.#lowMs = Math.min(minMs, maxMs);
    this.#highMs = Math.min(minMs * 2, maxMs);
  }

  /** Whether another attempt is allowed. */
  get ongoing(): boolean {
    return this.#maxRetries === 0 || this.#retries < this.#maxRetries;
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
    this.#retries++;
    const delayMs = this.#lowMs + this.#random.float() * (this.#highMs - this.#lowMs);
    if (this.#highMs < this.#maxMs) {
      this.#lowMs = Math.min(this.#lowMs * 2, this.#maxMs);
      this.#highMs = Math.min(this.#highMs * 2, this.#maxMs);
    }
    return delayMs;
  }
}
