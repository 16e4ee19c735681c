import { utf8Length } from '@ml/wire/internal';
import { covers, endOf, type Range, withRange } from './ranges.ts';
import { isOpen, type Refusal, type Run, type RunId } from './run.ts';

/** Finished runs that each job keeps as its history, and for how long. */
export const HISTORY_RUNS = 10;
export const HISTORY_MS: number = 35 * 86_400_000;
/** Other finished runs are kept this long, which exceeds the time that a call can wait. */
const RETAIN_MS = 600_000;
/** Above this many records, finished runs are pruned early, but not within `MIN_RETAIN_MS`. */
const CROWDED_RUNS = 10_000;
const MIN_RETAIN_MS = 2000;
/** A snapshot has to fit into one message of 16 MiB. */
const MAX_BYTES = 14 * 1024 * 1024;
/** Encoded size of a record without its two strings. */
const RECORD_BYTES = 140;

/** An update of the table. A snapshot is the update of an empty table. */
export interface TableChange {
  readonly runs: readonly Run[];
  /** Finished runs to forget: all of a job from `from`, or from 1970, to `at`. */
  readonly pruned: readonly (RunId & { readonly from?: number })[];
  /** The latest due time in `floors`. */
  readonly floor: number;
  /**
   * The pruned ranges of due times of jobs that have no records left. They apply to all jobs. If absent, the only range
   * is from 1970 to `floor`.
   */
  readonly floors?: readonly Range[];
}

interface Job {
  readonly nameBytes: number;
  readonly runs: Map<number, Run>;
  pruned: readonly Range[];
}

/**
 * The records of recent runs. The table remembers the due times of pruned records as ranges, and refuses a run that is
 * due in one. So pruning a record cannot make its run start twice.
 */
export class RunTable {
  readonly #jobs = new Map<string, Job>();
  readonly #open = new Set<Run>();
  #floors: readonly Range[] = [];
  #size = 0;
  #bytes = 0;

  /** The runs that are running or wait for another attempt. */
  get open(): ReadonlySet<Run> {
    return this.#open;
  }

  /** An update that changes nothing. */
  get unchanged(): TableChange {
    return { runs: [], pruned: [], floor: endOf(this.#floors), floors: this.#floors };
  }

  get isCrowded(): boolean {
    return this.#size > this.#keptRuns;
  }

  get isFull(): boolean {
    return this.#bytes >= MAX_BYTES;
  }

  get({ job, at }: RunId): Run | undefined {
    return this.#jobs.get(job)?.runs.get(at);
  }

  /** The records of one job, or of all. */
  list(job?: string): Run[] {
    if (job !== undefined) return [...(this.#jobs.get(job)?.runs.values() ?? [])];
    const all: Run[] = [];
    for (const { runs } of this.#jobs.values()) for (const run of runs.values()) all.push(run);
    return all;
  }

  /** The reason to refuse a claim for a run that has no record, or undefined if there is none. */
  refusal({ job, at }: RunId): Refusal | undefined {
    const pruned = this.#jobs.get(job)?.pruned ?? [];
    if (pruned.some(([, to]) => to === at)) return 'pruned';
    return covers(pruned, at) || covers(this.#floors, at) ? 'tooOld' : undefined;
  }

  put(run: Run): void {
    const job = this.#job(run.job);
    this.#remove(job, run.at);
    job.runs.set(run.at, run);
    this.#size += 1;
    this.#bytes += bytesOf(job, run);
    if (isOpen(run)) this.#open.add(run);
  }

  /** Returns whether it has pruned anything. */
  apply({ runs, pruned, floor, floors = floor > 0 ? [[0, floor]] : [] }: TableChange): boolean {
    for (const { job: name, at, from = 0 } of pruned) {
      const job = this.#job(name);
      this.#bytes -= floorBytes(job);
      job.pruned = withRange(job.pruned, [from, at]);
      this.#bytes += floorBytes(job);
      this.#remove(job, at);
    }
    for (const run of runs) this.put(run);
    const added = floors.filter((range) => !isWithin(this.#floors, range));
    if (added.length === 0) return pruned.length > 0;
    this.#floors = added.reduce(withRange, this.#floors);
    for (const [name, job] of this.#jobs) {
      if (job.runs.size > 0 || !job.pruned.every((range) => isWithin(this.#floors, range)))
        continue;
      this.#jobs.delete(name);
      this.#bytes -= floorBytes(job);
    }
    return true;
  }

  snapshot(): TableChange {
    const pruned = [...this.#jobs].flatMap(([job, { pruned }]) =>
      pruned.map(([from, at]) => ({ job, from, at })),
    );
    return { ...this.unchanged, runs: this.list(), pruned };
  }

  /** The update that forgets what is no longer needed. */
  prune(unixMs: number): TableChange {
    const pruned: Run[] = [];
    const spare: { readonly run: Run; readonly rank: number }[] = [];
    let floors = this.#floors;
    for (const job of this.#jobs.values()) {
      if (job.runs.size === 0 && endOf(job.pruned) < unixMs - RETAIN_MS)
        floors = job.pruned.reduce(withRange, floors);
      const newestFirst = [...job.runs.values()].filter((run) => !isOpen(run));
      newestFirst.sort((a, b) => b.at - a.at);
      newestFirst.forEach((run, rank) => {
        const ageMs = unixMs - run.endedAt;
        if (ageMs > (rank < HISTORY_RUNS ? HISTORY_MS : RETAIN_MS)) pruned.push(run);
        else if (ageMs > MIN_RETAIN_MS) spare.push({ run, rank });
      });
    }
    const excess = this.#size - pruned.length - this.#keptRuns;
    if (excess > 0) {
      spare.sort((a, b) => b.rank - a.rank || a.run.at - b.run.at);
      for (const { run } of spare.slice(0, excess)) pruned.push(run);
    }
    return {
      runs: [],
      pruned: pruned.map(({ job, at }) => ({ job, from: at, at })),
      floor: endOf(floors),
      floors,
    };
  }

  /**
   * How many records to keep. The number is lower if names are long, because their history would otherwise fill the
   * table and block all runs.
   */
  get #keptRuns(): number {
    const fitting = Math.floor((this.#size * MAX_BYTES) / (2 * Math.max(1, this.#bytes)));
    return Math.min(CROWDED_RUNS, fitting);
  }

  #job(name: string): Job {
    let job = this.#jobs.get(name);
    if (job === undefined) {
      job = { nameBytes: utf8Length(name), runs: new Map(), pruned: [] };
      this.#jobs.set(name, job);
      this.#bytes += floorBytes(job);
    }
    return job;
  }

  #remove(job: Job, at: number): void {
    const run = job.runs.get(at);
    if (run === undefined) return;
    job.runs.delete(at);
    this.#open.delete(run);
    this.#size -= 1;
    this.#bytes -= bytesOf(job, run);
  }
}

function isWithin(ranges: readonly Range[], [from, to]: Range): boolean {
  return ranges.some((range) => range[0] <= from && to <= range[1]);
}

function bytesOf(job: Job, run: Run): number {
  return RECORD_BYTES + job.nameBytes + run.runner.length;
}

function floorBytes(job: Job): number {
  return (job.nameBytes + 40) * Math.max(1, job.pruned.length);
}
