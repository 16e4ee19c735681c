/** Number of buckets between a value and its double. Quantiles are off by at most 1.1 %. */
const STEPS = 64;

/** The figures of a {@link Histogram}. All are 0 when it is empty. */
export interface HistogramSummary {
  readonly count: number;
  readonly mean: number;
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly max: number;
}

/** Counts durations in buckets whose width grows with the duration, so that it needs little memory. */
export class Histogram {
  readonly #counts = new Map<number, number>();
  #count = 0;
  #sum = 0;
  #max = 0;
  #maxAtMs: number | undefined;

  /** A new histogram with the values of all of these. */
  static of(...parts: readonly Histogram[]): Histogram {
    const all = new Histogram();
    for (const part of parts) {
      for (const [bucket, count] of part.#counts) {
        all.#counts.set(bucket, (all.#counts.get(bucket) ?? 0) + count);
      }
      all.#count += part.#count;
      all.#sum += part.#sum;
      if (part.#max > all.#max) all.#maxAtMs = part.#maxAtMs;
      all.#max = Math.max(all.#max, part.#max);
    }
    return all;
  }

  get count(): number {
    return this.#count;
  }

  /** Adds a value of 0 or more, `times` times. @param atMs when the measurement ended */
  add(value: number, times = 1, atMs?: number): void {
    if (times === 0) return;
    const bucket = value <= 0 ? Number.NEGATIVE_INFINITY : Math.ceil(Math.log2(value) * STEPS);
    this.#counts.set(bucket, (this.#counts.get(bucket) ?? 0) + times);
    this.#count += times;
    this.#sum += value * times;
    if (value > this.#max) this.#maxAtMs = atMs;
    this.#max = Math.max(this.#max, value);
  }

  /** The quantile `q`, from 0 to 1; 0 when the histogram is empty. */
  quantile(q: number): number {
    const rank = Math.max(1, Math.ceil(q * this.#count));
    let passed = 0;
    for (const [bucket, count] of this.#ordered()) {
      passed += count;
      if (passed >= rank) return Math.min(this.#max, upperOf(bucket));
    }
    return 0;
  }

  get mean(): number {
    return this.#count === 0 ? 0 : this.#sum / this.#count;
  }

  get max(): number {
    return this.#max;
  }

  /** @internal When the longest measurement ended. */
  get maxAtMs(): number | undefined {
    return this.#maxAtMs;
  }

  summary(): HistogramSummary {
    const [p50 = 0, p90 = 0, p99 = 0] = [0.5, 0.9, 0.99].map((q) => this.quantile(q));
    return { count: this.#count, mean: this.mean, p50, p90, p99, max: this.#max };
  }

  /** The cumulative distribution: at each point, `share` of all values are at most `value`. */
  cumulative(): readonly { readonly value: number; readonly share: number }[] {
    let passed = 0;
    return this.#ordered().map(([bucket, count]) => {
      passed += count;
      return { value: Math.min(this.#max, upperOf(bucket)), share: passed / this.#count };
    });
  }

  #ordered(): readonly (readonly [bucket: number, count: number])[] {
    return [...this.#counts].sort((a, b) => a[0] - b[0]);
  }
}

function upperOf(bucket: number): number {
  return bucket === Number.NEGATIVE_INFINITY ? 0 : 2 ** (bucket / STEPS);
}
