import { JOBS, type RunLine } from './run-line.ts';

/** A run takes 300 ms, and then the others have to hear of its end. */
const MAX_RUN_MS = 1000;

/** A run, and the name of the process that did it. */
export interface Run extends RunLine {
  readonly by: string;
}

/** A time in which the runs of a process were interrupted, in Unix milliseconds. */
export interface Disturbance {
  readonly of: string;
  readonly from: number;
  readonly to: number;
}

/** What became of the runs of some time. */
export interface Tally {
  readonly fires: number;
  readonly missed: number;
  /** Started a second time although nothing was wrong with the process of the first run. */
  readonly twice: number;
  /** Started again because their process was gone. */
  readonly repeated: number;
  /** Started, but never done to the end. */
  readonly unfinished: number;
}

export interface TallyOptions {
  readonly runs: readonly Run[];
  readonly disturbances: readonly Disturbance[];
  /** The runs that were due in this time are counted. All of them must be over. */
  readonly from: number;
  readonly to: number;
  /** That of the jobs' names. Default: none. */
  readonly prefix?: string;
}

/** Counts the runs that were due in a span of time. */
export function tally({ runs, disturbances, from, to, prefix = '' }: TallyOptions): Tally {
  const sums = { fires: 0, missed: 0, twice: 0, repeated: 0, unfinished: 0 };
  for (let due = Math.ceil(from / 1000) * 1000; due < to; due += 1000) {
    for (const job of JOBS) {
      const own = runs.filter((run) => run.job === `${prefix}${job}` && run.due === due);
      const starts = own.filter(({ type }) => type === 'start').sort((a, b) => a.at - b.at);
      const [first, ...others] = starts;
      sums.fires += 1;
      if (first === undefined) sums.missed += 1;
      else if (!own.some(({ type }) => type === 'end')) sums.unfinished += 1;
      if (first !== undefined) {
        sums[isInterrupted(first, disturbances) ? 'repeated' : 'twice'] += others.length;
      }
    }
  }
  return sums;
}

function isInterrupted(run: Run, disturbances: readonly Disturbance[]): boolean {
  return disturbances.some(
    ({ of, from, to }) => of === run.by && run.at > from - MAX_RUN_MS && run.at <= to,
  );
}
