/** If there are more sources than this, the one that has been silent for the longest time is forgotten. */
const MAX_SOURCES = 1024;

interface Bucket {
  tokens: number;
  at: number;
}

/** A token bucket for each source. */
export class RateLimiter {
  readonly #perMs: number;
  readonly #burst: number;
  readonly #buckets = new Map<string, Bucket>();

  /** Each source gets `perS` tokens per second, and can save up to `burst` of them. */
  constructor(options: { readonly perS: number; readonly burst: number }) {
    this.#perMs = options.perS / 1000;
    this.#burst = options.burst;
  }

  /** Takes a token of `source`. Returns false if it has none left. */
  take(now: number, source = ''): boolean {
    const allowed = this.#tokens(now, source) >= 1;
    this.spend(now, allowed ? 1 : 0, source);
    return allowed;
  }

  /**
   * Takes `count` tokens from the bucket of `source`, even if that leaves it negative. The source then has to wait
   * until the bucket has refilled.
   */
  spend(now: number, count: number, source = ''): void {
    const tokens = this.#tokens(now, source) - count;
    this.#buckets.delete(source);
    this.#buckets.set(source, { tokens, at: now });
    this.#forgetOldest();
  }

  /** How long `source` has to wait for its next token. */
  waitMs(now: number, source = ''): number {
    const tokens = this.#tokens(now, source);
    return tokens >= 1 ? 0 : (1 - tokens) / this.#perMs;
  }

  #tokens(now: number, source: string): number {
    const bucket = this.#buckets.get(source);
    if (bucket === undefined) return this.#burst;
    return Math.min(this.#burst, bucket.tokens + (now - bucket.at) * this.#perMs);
  }

  #forgetOldest(): void {
    if (this.#buckets.size <= MAX_SOURCES) return;
    for (const oldest of this.#buckets.keys()) {
      this.#buckets.delete(oldest);
      return;
    }
  }
}
