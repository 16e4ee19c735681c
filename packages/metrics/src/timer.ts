import type { Labels } from './registerer.ts';

type SomeLabels = Partial<Labels<string>>;

/** Gauges have a timer too, for JavaScript that was written for prom-client. */
export interface Timed {
  startTimer(labels?: SomeLabels): (labels?: SomeLabels) => number;
}

// biome-ignore lint/plugin: a registerer has no runtime. The simulator gives this code each process's virtual clock.
const nowMs = (): number => performance.now();

/** Implements `startTimer()` for any metric. `record` gets no labels if the caller gave none. */
export function startTimer(
  record: (seconds: number, labels: Labels<string> | undefined) => void,
  atStart?: SomeLabels,
): (atEnd?: SomeLabels) => number {
  const first = { ...atStart };
  const startedAt = nowMs();
  return (atEnd) => {
    const seconds = (nowMs() - startedAt) / 1000;
    // The cast is safe: `labels()` throws if a label is missing.
    const labels = { ...first, ...atEnd } as Labels<string>;
    record(seconds, Object.keys(labels).length > 0 ? labels : undefined);
    return seconds;
  };
}
