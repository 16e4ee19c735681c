import type { MemoryMetrics, SeriesLabels } from '@ml/metrics';

/** The clock of promtool's tests begins at 0. Moments in metrics are moved there from now. */
const START_S = Date.now() / 1000;

/** A series in the notation of promtool's tests: `0 0 _ 1 stale`. */
interface InputSeries {
  readonly series: string;
  readonly values: string;
}

/** What Prometheus would have scraped from nodes in virtual time. */
export class Scrapes {
  readonly #job: string;
  readonly #series = new Map<string, string[]>();
  #taken = 0;

  constructor(job: string) {
    this.#job = job;
  }

  /** Scrapes all targets once. A node that does not answer has no metrics. */
  take(targets: ReadonlyMap<string, MemoryMetrics | undefined>): void {
    for (const [instance, metrics] of targets) {
      this.#add('up', { instance }, metrics === undefined ? 0 : 1);
      for (const name of metrics?.names() ?? []) {
        for (const { labels, value } of metrics?.series(name) ?? []) {
          const isMoment = name.endsWith('_timestamp_seconds');
          // The value of a histogram is its count.
          const full = name.endsWith('_duration_seconds') ? `${name}_count` : name;
          this.#add(full, { ...labels, instance }, isMoment ? value - START_S : value);
        }
      }
    }
    this.#taken += 1;
    for (const samples of this.#series.values()) {
      if (samples.length < this.#taken) samples.push('stale');
    }
  }

  /** All series, for `input_series`. */
  series(): readonly InputSeries[] {
    return [...this.#series].map(([series, samples]) => ({ series, values: samples.join(' ') }));
  }

  #add(name: string, labels: SeriesLabels, value: number): void {
    const pairs = Object.entries({ ...labels, job: this.#job });
    const series = `${name}{${pairs.map(([label, text]) => `${label}=${JSON.stringify(text)}`)}}`;
    let samples = this.#series.get(series);
    if (samples === undefined) {
      samples = Array.from({ length: this.#taken }, () => '_');
      this.#series.set(series, samples);
    }
    samples.push(`${value}`);
  }
}
