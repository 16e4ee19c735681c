import type { Sample } from './findings.ts';

const MAX_SAMPLES = 4000;

/** The samples of a run for charts, in bounded memory: a long run keeps fewer, evenly spaced, and always the newest. */
export class SampleLog {
  #samples: Sample[] = [];
  #everyMs: number;
  readonly #firstEveryMs: number;

  constructor(everyMs: number) {
    this.#everyMs = everyMs;
    this.#firstEveryMs = everyMs;
  }

  /** Oldest first. */
  get samples(): readonly Sample[] {
    return this.#samples;
  }

  /** Virtual milliseconds between two kept samples. */
  get everyMs(): number {
    return this.#everyMs;
  }

  add(sample: Sample): void {
    this.#append(sample);
    while (this.#samples.length > MAX_SAMPLES) {
      const all = this.#samples;
      this.#samples = [];
      this.#everyMs *= 2;
      for (const each of all) this.#append(each);
    }
  }

  #append(sample: Sample): void {
    const last = this.#samples.at(-1);
    const beforeMs = this.#samples.at(-2)?.atMs ?? 0;
    const keepsAll = this.#everyMs === this.#firstEveryMs;
    if (keepsAll || last === undefined || last.atMs - beforeMs >= this.#everyMs) {
      this.#samples.push(sample);
      return;
    }
    // The new sample replaces the last one, and so its rate covers the time of both.
    const share = (last.atMs - beforeMs) / (sample.atMs - beforeMs || 1);
    const bytesPerNodeS = share * last.bytesPerNodeS + (1 - share) * sample.bytesPerNodeS;
    this.#samples[this.#samples.length - 1] = { ...sample, bytesPerNodeS };
  }
}
