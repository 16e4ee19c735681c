import { parseAssertion, type Verdict } from '../../checks/assertion.ts';
import { bytesPerNodeS, durationsOf } from '../../checks/figures.ts';
import type { Findings, RequestPath } from '../../checks/findings.ts';
import type { HistogramSummary } from '../../checks/histogram.ts';
import { sum } from '../../mean.ts';
import type { Progress, RunResult } from '../../scenario/result.ts';
import { runScenario } from '../../scenario/run.ts';
import { readScenario } from '../../scenario/scenario.ts';
import { type HeartbeatFigures, HeartbeatWatch, type HeartbeatWindow } from './heartbeat-watch.ts';

/** One run of a sweep. It is plain data, for worker threads. */
export interface Cell {
  /** Number of its row in the table, from 0. */
  readonly row: number;
  readonly seed: number;
  /** The name of the scenario in messages. */
  readonly source: string;
  /** The scenario file. */
  readonly yaml: string;
  /** Strings `path=value`. */
  readonly set: readonly string[];
  /** Replaces the number of nodes. */
  readonly nodes?: number | undefined;
  /** When to follow heartbeats. Default: never. */
  readonly heartbeats?: HeartbeatWindow | undefined;
}

/** The figures of a run that tables show. The same {@link Cell} gives the same figures. */
export interface CellOutcome {
  readonly verdicts: readonly Verdict[];
  readonly undecided: readonly string[];
  /** What was not injected as written. */
  readonly warnings: readonly string[];
  readonly endMs: number;
  /** Whether the run injected a fault. */
  readonly hasFaults: boolean;
  /** How long some writes or queries failed, in milliseconds. */
  readonly outageMs?: Readonly<Record<RequestPath, number | undefined>> | undefined;
  readonly executedEvents: number;
  /** Propagation of the workload's writes, including those that never arrived. */
  readonly propagation: HistogramSummary;
  readonly heartbeats: HeartbeatFigures | undefined;
  /** The largest age of a heartbeat in any ring at any sample, in milliseconds; 0 without rings. */
  readonly oldestHeartbeatMs: number;
  /** Bytes that a node sent per second, on average over the run. */
  readonly bytesPerNodeS: number;
  readonly suspicions: number;
  readonly deaths: number;
  readonly falseDeaths: number;
  /**
   * Time from the end of the last fault, or from the start without faults, to the first sample in which all views were
   * equal, in milliseconds; undefined when there was none.
   */
  readonly convergedMs: number | undefined;
  readonly traceSha256: string;
}

/** Options of {@link runCell}. */
export interface RunCellOptions {
  /** Ends the run early, without a result. */
  readonly signal?: AbortSignal | undefined;
  /** Called after each sample. */
  readonly onProgress?: (progress: Progress) => void;
}

/**
 * Makes one run of a sweep. Returns undefined when the signal has ended it.
 * @throws {ScenarioError} when the scenario is wrong with these values
 */
export async function runCell(
  cell: Cell,
  { signal, onProgress }: RunCellOptions = {},
): Promise<CellOutcome | undefined> {
  const { source, yaml, set, seed, nodes, heartbeats: window } = cell;
  const scenario = readScenario(source, yaml, { set, seed, nodes });
  let watch: HeartbeatWatch | undefined;
  try {
    const result = await runScenario(scenario, {
      ...(signal !== undefined && { signal }),
      ...(onProgress !== undefined && { onProgress }),
      onCluster: (cluster) => {
        if (window !== undefined) watch = new HeartbeatWatch(cluster, window);
      },
    });
    return result.interrupted ? undefined : outcomeOf(result, watch?.finish());
  } finally {
    watch?.[Symbol.dispose]();
  }
}

function outcomeOf(result: RunResult, heartbeats: HeartbeatFigures | undefined): CellOutcome {
  const { samples, verdicts, undecided = [], warnings = [], outages } = result;
  const findings = { samples, ...result.findings };
  const { totals, endMs } = findings;
  const outageMs = (path: RequestPath): number | undefined =>
    outages?.[path] && sum(outages[path].periods.map(({ lengthMs }) => lengthMs));
  return {
    verdicts,
    undecided,
    warnings,
    endMs,
    hasFaults: findings.healedAtMs > 0,
    outageMs: outages && { writes: outageMs('writes'), queries: outageMs('queries') },
    executedEvents: result.executedEvents,
    propagation: durationsOf(findings, 'propagation'),
    heartbeats,
    oldestHeartbeatMs: samples.reduce((most, each) => Math.max(most, each.oldestHeartbeatMs), 0),
    bytesPerNodeS: bytesPerNodeS(findings),
    suspicions: totals.suspicions,
    deaths: totals.deaths,
    falseDeaths: totals.falseDeaths,
    convergedMs: convergedMs(findings),
    traceSha256: result.traceSha256,
  };
}

function convergedMs(findings: Findings): number | undefined {
  const { healedAtMs, endMs } = findings;
  const text = `all views equal within ${Math.ceil(endMs)}ms after ${healedAtMs > 0 ? 'heal' : '0s'}`;
  const { held, atMs = endMs } = parseAssertion(text).check(findings);
  return held ? atMs - healedAtMs : undefined;
}
