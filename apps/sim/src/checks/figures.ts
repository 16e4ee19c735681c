// The figures that assertions, sweeps and reports have in common.
import { seconds } from '../format.ts';
import type { Distribution, Findings } from './findings.ts';
import type { HistogramSummary } from './histogram.ts';

/** `count` includes the measurements that never finished. */
export interface Durations extends HistogramSummary {
  readonly unfinished: number;
}

/** Unfinished measurements are lower bounds, so they can raise a statistic but never lower it. */
export function durationsOf(findings: Omit<Findings, 'samples'>, key: Distribution): Durations {
  const finished = findings[key];
  const all = findings.withUnfinished?.[key] ?? finished;
  const larger = (name: keyof HistogramSummary): number => Math.max(finished[name], all[name]);
  return {
    count: all.count,
    unfinished: all.count - finished.count,
    mean: larger('mean'),
    p50: larger('p50'),
    p90: larger('p90'),
    p99: larger('p99'),
    max: larger('max'),
  };
}

/** For durations of which none ended. A node that restarts at once leaves no time to detect its crash, so `longestMs` can be 0. */
export function noneFinished(count: number, longestMs: number): string {
  const longest = longestMs < 1 ? '' : `, after up to ${seconds(longestMs)}`;
  return `${count} of ${count} never finished${longest}`;
}

/** What a live node sent per second, on average over the run. */
export function bytesPerNodeS({ samples, endMs }: Findings): number {
  let bytes = 0;
  let before = 0;
  for (const { atMs, bytesPerNodeS: rate } of samples) {
    bytes += (rate * (atMs - before)) / 1000;
    before = atMs;
  }
  return endMs === 0 ? 0 : (bytes * 1000) / endMs;
}
