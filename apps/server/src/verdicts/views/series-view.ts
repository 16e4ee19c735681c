import type { SeriesView } from '../../contract/schema/history.ts';
import { type Sample, SERIES_STEP_MS, type Series } from '../../watch/series.ts';

/** The answer of `/series`. */
export function seriesView(
  series: Series,
  {
    from = 0,
    to = Number.POSITIVE_INFINITY,
  }: { from?: number | undefined; to?: number | undefined },
): SeriesView {
  const samples = series.between(from, to);
  const line = (value: (sample: Sample) => number | undefined): (number | null)[] =>
    samples.map((sample) => value(sample) ?? null);
  return {
    from: samples[0]?.unixMs ?? 0,
    stepMs: SERIES_STEP_MS,
    oldestHeartbeatMs: line((sample) => sample.oldestHeartbeatMs),
    spreadP50Ms: line((sample) => sample.spreadP50Ms),
    spreadP99Ms: line((sample) => sample.spreadP99Ms),
    unhealthy: line((sample) => sample.unhealthy),
  };
}
