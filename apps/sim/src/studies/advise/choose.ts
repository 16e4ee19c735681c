import { seconds } from '../../format.ts';
import { LATE_MS } from '../sweep/heartbeat-watch.ts';
import { compared, isNoise } from './compare.ts';
import { areDefault } from './knobs.ts';
import type { Measured } from './measure.ts';
import { paretoFront } from './pareto.ts';

/** The limits for a setting. */
export interface Limits {
  /** Bytes per second that a node may send; undefined for no limit. */
  readonly bytesS: number | undefined;
  readonly heartbeatPeriodMs: number;
}

/** What to recommend. */
export type Advice =
  /** The defaults keep the limits, and no other setting that does is much better, or better beyond the noise. */
  | { readonly type: 'keep'; readonly defaults: Measured; readonly best: Measured }
  | { readonly type: 'change'; readonly to: Measured; readonly defaults: Measured }
  /** No setting keeps the limits. `least` comes closest, and `failing` lists the limits that it breaks. */
  | { readonly type: 'none'; readonly least: Measured; readonly failing: readonly string[] };

/** Another setting is only recommended if it shortens p99 propagation by more than this share. */
export const WORTH_A_CHANGE = 0.2;
/** Settings whose p99 differs by less than this share count as equal. The cheapest of them is taken. */
const SAME_P99 = 0.1;

/** The rows to show: those that no other row beats in everything, and the defaults. */
export function shownRows(rows: readonly Measured[]): readonly Measured[] {
  const front = new Set(paretoFront(rows, objectives));
  return rows.filter((row) => front.has(row) || areDefault(row.settings));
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
  const oldest = oldestAllowedMs(limits);
  if (row.oldestMs > oldest) {
    found.push(
      `heartbeat age: ${seconds(row.oldestMs)} is more than ${seconds(oldest)}, so a node missed two heartbeats in a row`,
    );
  }
  if (row.falseDeaths > 0) {
    found.push(`false deaths: ${row.falseDeaths} healthy members were declared dead`);
  }
  return found;
}

/** A node may miss one heartbeat of an instance, which happens with every setting, but not two in a row. */
function oldestAllowedMs({ heartbeatPeriodMs }: Limits): number {
  return 2 * heartbeatPeriodMs + LATE_MS;
}

/** Chooses a setting. Undefined when the defaults were not measured. */
export function choose(rows: readonly Measured[], limits: Limits): Advice | undefined {
  const defaults = rows.find(({ settings }) => areDefault(settings));
  if (defaults === undefined) return undefined;
  const good = rows.filter((row) => failures(row, limits).length === 0);
  if (good.length === 0) {
    const least = leastFailing(rows, limits, defaults);
    return { type: 'none', least, failing: failures(least, limits) };
  }
  const bestP99 = good.reduce((least, { p99Ms }) => Math.min(least, p99Ms), Number.MAX_VALUE);
  const best = good
    .filter(({ p99Ms }) => p99Ms <= bestP99 * (1 + SAME_P99))
    .reduce((a, b) => (costOf(b) < costOf(a) ? b : a));
  const gain = 1 - best.p99Ms / Math.max(defaults.p99Ms, Number.MIN_VALUE);
  const isWorthIt = gain > WORTH_A_CHANGE && !isNoise(compared(best, defaults));
  if (good.includes(defaults) && !isWorthIt) return { type: 'keep', defaults, best };
  return { type: 'change', to: best, defaults };
}

/** The rows that an advice rests on. */
export function contenders(advice: Advice): readonly Measured[] {
  if (advice.type === 'none') return [advice.least];
  return [advice.defaults, advice.type === 'keep' ? advice.best : advice.to];
}

/** The row of the recommended setting. */
export function recommendedOf(advice: Advice): Measured {
  if (advice.type === 'keep') return advice.defaults;
  return advice.type === 'change' ? advice.to : advice.least;
}

/** Compares bytes first. CPU time only decides between equal ones. */
function costOf({ bytesS, cpu }: Measured): number {
  return Math.round(bytesS) + cpu;
}

function leastFailing(rows: readonly Measured[], limits: Limits, first: Measured): Measured {
  return rows.reduce((a, b) => {
    const [ofA, ofB] = [failures(a, limits).length, failures(b, limits).length];
    if (ofA !== ofB) return ofB < ofA ? b : a;
    return b.bytesS < a.bytesS ? b : a;
  }, first);
}

/** Bytes per second as text. */
export function kilobytes(bytesS: number): string {
  return `${(bytesS / 1000).toFixed(1)} kB/s`;
}
