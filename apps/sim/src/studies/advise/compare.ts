import { mean } from '../../mean.ts';
import type { Measured } from './measure.ts';

/** The p99 of a setting, divided by that of the defaults in the runs with the same seed. */
export interface Comparison {
  /** The geometric mean over the seeds. 0.9 is 10 % shorter. */
  readonly ratio: number;
  /** The 95 % confidence interval of {@link ratio} (paired t-test on the logarithms); undefined for a single seed. */
  readonly interval: readonly [low: number, high: number] | undefined;
  readonly seeds: number;
}

/** The 97.5 % quantile of Student's t, by degrees of freedom from 1. */
const T_QUANTILES = [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228];

/** Compares a setting with the defaults, seed by seed. */
export function compared(row: Measured, defaults: Measured): Comparison {
  const logs = row.p99BySeed.flatMap((p99, index) => {
    const base = defaults.p99BySeed[index];
    return base === undefined ? [] : [p99 === base ? 0 : Math.log(p99 / base)];
  });
  const seeds = logs.length;
  const middle = mean(logs);
  if (seeds < 2) return { ratio: Math.exp(middle), interval: undefined, seeds };
  const variance = logs.reduce((sum, log) => sum + (log - middle) ** 2, 0) / (seeds - 1);
  // Beyond the table, this approximation is within 1 %.
  const t = T_QUANTILES[seeds - 2] ?? 1.96 + 2.5 / (seeds - 1);
  const margin = t * Math.sqrt(variance / seeds);
  return {
    ratio: Math.exp(middle),
    interval: [Math.exp(middle - margin), Math.exp(middle + margin)],
    seeds,
  };
}

/** Whether the seeds cannot tell the two settings apart. With a single seed that is unknown, and this is false. */
export function isNoise({ interval }: Comparison): boolean {
  return interval !== undefined && interval[0] <= 1 && interval[1] >= 1;
}

/** A ratio as a change: `−40 %`, or `× 3.5` for a large one. */
export function changeText(ratio: number): string {
  const percent = Math.round((ratio - 1) * 100);
  if (percent > 200) return `× ${ratio.toFixed(1)}`;
  return `${percent > 0 ? '+' : percent < 0 ? '−' : '±'}${Math.abs(percent)} %`;
}
