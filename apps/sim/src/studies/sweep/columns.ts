import { seconds } from '../../format.ts';
import type { SweepRow } from './rows.ts';

/** A figure of each row of a sweep. The lowest value is the best. */
export interface Column {
  readonly title: string;
  readonly meaning?: string;
  /** No value of it is better than another. */
  readonly isUnranked?: (rows: readonly SweepRow[]) => boolean;
  /** Undefined: not measured. */
  readonly value: (row: SweepRow) => number | undefined;
  readonly format: (value: number) => string;
}

export const TRAFFIC: Column = {
  title: 'traffic per node',
  value: (row) => row.bytesPerNodeS,
  format: (bytes) =>
    bytes < 1000 ? `${Math.round(bytes)} B/s` : `${(bytes / 1000).toFixed(2)} kB/s`,
};

const P99: Column = {
  title: 'p99',
  meaning:
    'like p50, the time until another node has seen a write of the workload, or the run has ended',
  value: (row) => row.p99Ms,
  format: seconds,
};
const OLDEST: Column = {
  title: 'oldest heartbeat',
  meaning:
    'the highest age in the whole run, including its start and restarts, when nodes are still joining. The writes of a workload time gossip more finely',
  isUnranked: haveFaults,
  value: (row) => row.oldestHeartbeatMs || undefined,
  format: seconds,
};
const CONVERGED: Column = {
  title: 'converged',
  meaning: 'time from the last fault, or else from the start, until all nodes see each other',
  value: (row) => row.convergedMs ?? Number.POSITIVE_INFINITY,
  format: (ms) => (Number.isFinite(ms) ? seconds(ms) : 'never'),
};
const OUTAGES: readonly Column[] = [
  {
    title: 'write outage',
    meaning: 'like query outage, the total time in which some of these requests failed',
    value: (row) => row.writeOutageMs,
    format: seconds,
  },
  { title: 'query outage', value: (row) => row.queryOutageMs, format: seconds },
];
const COLUMNS: readonly Column[] = [
  { title: 'p50', value: (row) => row.p50Ms, format: seconds },
  P99,
  OLDEST,
  TRAFFIC,
  {
    title: 'deaths',
    meaning: 'not ranked, because a member that has crashed should be declared dead',
    isUnranked: () => true,
    value: (row) => row.deaths,
    format: String,
  },
  {
    title: 'false deaths',
    meaning: 'those of members that ran and could be reached',
    value: (row) => row.falseDeaths,
    format: String,
  },
  CONVERGED,
];

/** The columns that some row has measured. A program's traffic and deaths are not, and its rows have 0 for both. */
export function columnsOf(rows: readonly SweepRow[]): readonly Column[] {
  const columns = rows.some(({ bytesPerNodeS }) => bytesPerNodeS > 0) ? COLUMNS : [CONVERGED];
  const hasOutage = OUTAGES.some(({ value }) => rows.some((row) => (value(row) ?? 0) > 0));
  return [...(hasOutage ? OUTAGES : []), ...columns].filter(({ value }) =>
    rows.some((row) => value(row) !== undefined),
  );
}

/** A partition or a pause ages heartbeats by its own length, whatever the settings are. */
function haveFaults(rows: readonly SweepRow[]): boolean {
  return rows.some(({ hasFaults }) => hasFaults);
}

/** The measured column that says most about the speed of gossip. */
export function speedOf(rows: readonly SweepRow[]): Column {
  if (columnsOf(rows).includes(P99)) return P99;
  if (haveFaults(rows)) return CONVERGED;
  // Heartbeats have a resolution of one second, so a smaller spread would name the fastest row by chance.
  const ages = rows.flatMap((row) => OLDEST.value(row) ?? []);
  return Math.max(...ages) - Math.min(...ages) > 1000 ? OLDEST : CONVERGED;
}

export function cellText({ value, format }: Column, row: SweepRow): string {
  const found = value(row);
  return found === undefined ? '–' : format(found);
}

/** The rows that show the lowest value of a column. None if `all` show the same. */
export function bestRows(
  column: Column,
  rows: readonly SweepRow[],
  all: readonly SweepRow[] = rows,
): readonly SweepRow[] {
  const least = Math.min(...rows.flatMap((row) => column.value(row) ?? []));
  if (column.isUnranked?.(all) || !Number.isFinite(least)) return [];
  const lowest = column.format(least);
  const best = rows.filter((row) => cellText(column, row) === lowest);
  return all.every((row) => cellText(column, row) === lowest) ? [] : best;
}
