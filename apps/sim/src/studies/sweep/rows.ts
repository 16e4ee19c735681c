import { mean } from '../../mean.ts';
import type { CellResult } from './node-cell-pool.ts';

/** The figures of one combination of values over all seeds. Times in milliseconds. */
export interface SweepRow {
  /** The values, as strings `path=value`. */
  readonly settings: readonly string[];
  readonly runs: readonly CellResult[];
  /** Number of runs in which every assertion held. */
  readonly held: number;
  /** Assertions that did not hold in some run, with the value in the first such run. */
  readonly failed: readonly {
    readonly text: string;
    readonly found: string;
    readonly seed: number;
    /** Number of runs in which this assertion did not hold. */
    readonly count: number;
  }[];
  /** What some run could not tell. */
  readonly undecided: readonly string[];
  readonly hasFaults: boolean;
  /** Mean over all seeds; undefined when the scenario has no workload. */
  readonly p50Ms: number | undefined;
  readonly p99Ms: number | undefined;
  /** How long some writes or queries failed. Mean over all seeds; undefined if no node serves them. */
  readonly writeOutageMs: number | undefined;
  readonly queryOutageMs: number | undefined;
  /** The largest age of a heartbeat in any run. */
  readonly oldestHeartbeatMs: number;
  /** Mean over all seeds. */
  readonly bytesPerNodeS: number;
  /** Sum over all seeds. */
  readonly deaths: number;
  readonly falseDeaths: number;
  /** The longest time of all runs; undefined when some run never converged. */
  readonly convergedMs: number | undefined;
}

/** Sums up the runs of a combination. */
export function sweepRow(settings: readonly string[], runs: readonly CellResult[]): SweepRow {
  const outcomes = runs.map(({ outcome }) => outcome);
  const measured = outcomes.filter(({ propagation }) => propagation.count > 0);
  const converged = outcomes.flatMap(({ convergedMs }) => convergedMs ?? []);
  const failed = new Map<string, SweepRow['failed'][number]>();
  for (const { cell, outcome } of runs) {
    const broken = new Map(
      outcome.verdicts.filter(({ held }) => !held).map((one) => [one.text, one]),
    );
    for (const { text, found } of broken.values()) {
      const first = failed.get(text) ?? { text, found, seed: cell.seed, count: 0 };
      failed.set(text, { ...first, count: first.count + 1 });
    }
  }
  return {
    settings,
    runs,
    held: outcomes.filter(({ verdicts }) => verdicts.every(({ held }) => held)).length,
    failed: [...failed.values()],
    undecided: [...new Set(outcomes.flatMap(({ undecided }) => undecided))],
    hasFaults: outcomes.some(({ hasFaults }) => hasFaults),
    p50Ms: meanOfAny(measured.map(({ propagation }) => propagation.p50)),
    p99Ms: meanOfAny(measured.map(({ propagation }) => propagation.p99)),
    writeOutageMs: meanOfAny(outcomes.flatMap(({ outageMs }) => outageMs?.writes ?? [])),
    queryOutageMs: meanOfAny(outcomes.flatMap(({ outageMs }) => outageMs?.queries ?? [])),
    oldestHeartbeatMs: outcomes.reduce((most, each) => Math.max(most, each.oldestHeartbeatMs), 0),
    bytesPerNodeS: meanOfAny(outcomes.map(({ bytesPerNodeS }) => bytesPerNodeS)) ?? 0,
    deaths: outcomes.reduce((sum, { deaths }) => sum + deaths, 0),
    falseDeaths: outcomes.reduce((sum, { falseDeaths }) => sum + falseDeaths, 0),
    convergedMs:
      converged.length === outcomes.length
        ? converged.reduce((most, ms) => Math.max(most, ms), 0)
        : undefined,
  };
}

function meanOfAny(values: readonly number[]): number | undefined {
  return values.length === 0 ? undefined : mean(values);
}
