import { PROPAGATION_MS } from '../../checks/ring-figures.ts';
import { seconds } from '../../format.ts';
import { compared, isNoise } from './compare.ts';
import type { Settings } from './knobs.ts';
import type { Measured } from './measure.ts';
import { paretoFront } from './pareto.ts';

/** What settings are judged by. */
export interface Limits {
  /** Bytes per second that a node may send; undefined for no limit. */
  readonly bytesS: number | undefined;
  readonly heartbeatPeriodMs: number;
  /** What the cluster runs with now. */
  readonly current: Settings;
}

/** What to recommend. */
export type Advice =
  /** The current settings keep the limits. `faster` does too, and has a much shorter p99. */
  | { readonly type: 'keep'; readonly current: Measured; readonly faster: Measured | undefined }
  | { readonly type: 'change'; readonly current: Measured; readonly to: Measured }
  /** No setting keeps the limits. `least` comes closest. */
  | { readonly type: 'none'; readonly current: Measured; readonly least: Measured };

/** A faster setting is only mentioned if it shortens p99 propagation by more than this share. */
const WORTH_MENTIONING = 0.2;

/** The rows to show: those that no other row beats in everything, and those that the advice names. */
export function shownRows(rows: readonly Measured[], advice: Advice): readonly Measured[] {
  const shown = new Set([...paretoFront(rows, objectives), ...contenders(advice)]);
  return rows.filter((row) => shown.has(row));
}

/** The figures by which rows are compared; smaller is better. Ages are rounded to seconds, the resolution of heartbeats. */
function objectives({ p99Ms, oldestMs, bytesS, cpu }: Measured): readonly number[] {
  return [p99Ms, Math.round(oldestMs / 1000), bytesS, cpu];
}

/** The limits that a row breaks, each as a sentence. */
export function failures(row: Measured, limits: Limits): readonly string[] {
  const found: string[] = [];
  if (limits.bytesS !== undefined && row.bytesS > limits.bytesS) {
    const over = Math.ceil((row.bytesS / limits.bytesS - 1) * 100);
    found.push(
      `bandwidth: ${kilobytes(row.bytesS)} per node is ${over} % over the ${kilobytes(limits.bytesS)} of the budget`,
    );
  }
  if (row.oldestMs >= oldestAllowedMs(limits)) {
    found.push(
      `heartbeat age: ${seconds(row.oldestMs)} is not below ${seconds(oldestAllowedMs(limits))}, one period plus ${seconds(PROPAGATION_MS)}`,
    );
  }
  return found;
}

export function oldestAllowedMs({ heartbeatPeriodMs }: Limits): number {
  return heartbeatPeriodMs + PROPAGATION_MS;
}

/** Chooses a setting. Undefined when the current settings were not measured. */
export function choose(rows: readonly Measured[], limits: Limits): Advice | undefined {
  const current = rows.find(({ settings }) => settings.join() === limits.current.join());
  if (current === undefined) return undefined;
  const good = rows.filter((row) => failures(row, limits).length === 0);
  if (good.includes(current)) return { type: 'keep', current, faster: fasterThan(current, good) };
  // A setting that misses heartbeats may have kept the criterion by luck.
  const [to] = good.toSorted((a, b) => a.missed - b.missed || a.bytesS - b.bytesS);
  if (to !== undefined) return { type: 'change', current, to };
  const excessOf = ({ bytesS, oldestMs }: Measured): number =>
    Math.max(1, bytesS / (limits.bytesS ?? bytesS)) *
    Math.max(1, oldestMs / oldestAllowedMs(limits));
  const least = rows.reduce((a, b) => (excessOf(b) < excessOf(a) ? b : a), current);
  return { type: 'none', current, least };
}

/** The cheapest setting that is much faster, beyond the noise. */
function fasterThan(current: Measured, good: readonly Measured[]): Measured | undefined {
  return good
    .filter(
      (row) => row.p99Ms < current.p99Ms * (1 - WORTH_MENTIONING) && row.missed <= current.missed,
    )
    .filter((row) => !isNoise(compared(row, current)))
    .toSorted((a, b) => a.bytesS - b.bytesS)[0];
}

/** The rows that an advice rests on. */
export function contenders(advice: Advice): readonly Measured[] {
  const other = advice.type === 'keep' ? advice.faster : recommendedOf(advice);
  return other === undefined ? [advice.current] : [advice.current, other];
}

/** The row of the recommended setting. */
export function recommendedOf(advice: Advice): Measured {
  if (advice.type === 'keep') return advice.current;
  return advice.type === 'change' ? advice.to : advice.least;
}

/** Bytes per second as text. */
export function kilobytes(bytesS: number): string {
  return `${(bytesS / 1000).toFixed(1)} kB/s`;
}
