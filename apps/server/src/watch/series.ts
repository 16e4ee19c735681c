/** Time between two values. */
export const SERIES_STEP_MS = 10_000;
/** An hour. */
const MAX_SAMPLES = 360;

/** How a ring was at one moment. Undefined: not known. */
export interface Sample {
  readonly unixMs: number;
  readonly oldestHeartbeatMs: number | undefined;
  readonly spreadP50Ms: number | undefined;
  readonly spreadP99Ms: number | undefined;
  readonly unhealthy: number;
}

/** The samples of the last hour, one every {@link SERIES_STEP_MS}. */
export class Series {
  readonly #samples: Sample[] = [];

  add(sample: Sample): void {
    this.#samples.push(sample);
    if (this.#samples.length > MAX_SAMPLES) this.#samples.shift();
  }

  /** Oldest first. */
  between(fromUnixMs: number, toUnixMs: number): readonly Sample[] {
    return this.#samples.filter(({ unixMs }) => unixMs >= fromUnixMs && unixMs <= toUnixMs);
  }
}
