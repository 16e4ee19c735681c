import { mean } from '../../mean.ts';
import type { HeartbeatFigures } from '../sweep/heartbeat-watch.ts';
import type { CellResult } from '../sweep/node-cell-pool.ts';
import { cpuShare, wireBytesS } from './cpu-model.ts';
import type { Settings } from './knobs.ts';

/** The figures of a setting: means over all seeds, and the largest age. Times in milliseconds. */
export interface Measured {
  readonly settings: Settings;
  readonly seeds: number;
  readonly heartbeats: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The largest age of a heartbeat in any ring. */
  readonly oldestMs: number;
  /** Fraction of deliveries that were late, see {@link HeartbeatFigures.late}. */
  readonly missed: number;
  /** Bytes per second that a node sends, see {@link wireBytesS}. */
  readonly bytesS: number;
  /** Fraction of a core that a node takes, see {@link cpuShare}. */
  readonly cpu: number;
  /** 0 in the model, which has no failure detection. */
  readonly falseDeaths: number;
  /** Only in the model: packets and messages that did not fit a queue or a packet. */
  readonly overflows?: number;
  /** The p99 of each seed, in their order, to compare settings seed by seed. */
  readonly p99BySeed: readonly number[];
}

/** Sums up the runs of one setting. Undefined when none of them measured anything. */
export function measuredOf(
  settings: Settings,
  results: readonly CellResult[],
): Measured | undefined {
  const outcomes = [...results]
    .sort((a, b) => a.cell.seed - b.cell.seed)
    .map(({ outcome }) => outcome);
  const figures = outcomes.flatMap(({ heartbeats }) => heartbeats ?? []);
  if (figures.length === 0) return undefined;
  const falseDeaths = outcomes.reduce((sum, each) => sum + each.falseDeaths, 0);
  return { ...summarize(settings, figures), falseDeaths };
}

/** Sums up the figures of a setting, one for each seed. */
export function summarize(
  settings: Settings,
  figures: readonly Omit<HeartbeatFigures, 'missing'>[],
): Measured {
  const pairs = figures.reduce((sum, { propagation }) => sum + propagation.count, 0);
  const late = figures.reduce((sum, each) => sum + each.late, 0);
  return {
    settings,
    seeds: figures.length,
    heartbeats: figures.reduce((sum, each) => sum + each.heartbeats, 0),
    p50Ms: mean(figures.map(({ propagation }) => propagation.p50)),
    p99Ms: mean(figures.map(({ propagation }) => propagation.p99)),
    oldestMs: figures.reduce((most, each) => Math.max(most, each.oldestMs), 0),
    missed: pairs === 0 ? 0 : late / pairs,
    bytesS: mean(figures.map(({ rates }) => wireBytesS(rates))),
    cpu: mean(figures.map(({ rates }) => cpuShare(rates))),
    falseDeaths: 0,
    p99BySeed: figures.map(({ propagation }) => propagation.p99),
  };
}

/** The share of late deliveries as text. It is small, so that it needs three digits. */
export function missedText({ missed }: Measured): string {
  return `${(missed * 100).toFixed(3)} %`;
}
