/** Names one scheduled run of a job. */
export interface RunId {
  readonly job: string;
  /** When the run is due, in Unix milliseconds. */
  readonly at: number;
}

/** A request to start a run, with the options of the process that asks. */
export interface Claim extends RunId {
  readonly atMostOnce: boolean;
  readonly noOverlap: boolean;
  readonly maxAttempts: number;
  readonly leaseMs: number;
}

/**
 * - `overdue`: a node-cron task that is past its lease or may have been cancelled, so it no longer counts for `noOverlap`.
 * - `interrupted`: its runner is gone, and another process may claim it.
 */
export const OPEN_STATES = ['running', 'overdue', 'interrupted'] as const;
/** `finished`: a node-cron task has ended, and node-cron does not say how. */
export const FINAL_STATES = ['succeeded', 'finished', 'failed', 'skipped', 'lost'] as const;
export type RunState = (typeof OPEN_STATES)[number] | (typeof FINAL_STATES)[number];

/** The record of a run. */
export interface Run extends RunId {
  readonly state: RunState;
  /** The member id of the latest attempt. */
  readonly runner: string;
  /** Counts from 1. */
  readonly attempt: number;
  readonly atMostOnce: boolean;
  readonly maxAttempts: number;
  readonly leaseMs: number;
  /** Unix milliseconds. `endedAt` is 0 while the run is open. */
  readonly startedAt: number;
  readonly endedAt: number;
  /** The fencing token of the latest attempt. Only a store issues one. */
  readonly token?: number;
}

/** What a runner says about its attempt. `unused`: it never started the job. */
export const OUTCOMES = [
  'succeeded',
  'finished',
  'failed',
  'interrupted',
  'overdue',
  'unused',
  'lost',
] as const;
export type Outcome = (typeof OUTCOMES)[number];

export interface Report extends RunId {
  readonly attempt: number;
  readonly outcome: Outcome;
  /** When this attempt started. The record may already have the start of a later attempt. */
  readonly startedAt?: number;
  readonly token?: number;
}

/**
 * Why a claim gets no record.
 *
 * - `pruned`: the run has ended and its record was pruned.
 * - `tooOld`: later runs were pruned, so it is unknown whether this one ran.
 * - `unproven`: an `atMostOnce` run that an earlier group could have started.
 */
export const REFUSALS = ['pruned', 'tooOld', 'unproven'] as const;
export type Refusal = (typeof REFUSALS)[number];

/** Caches the last key: a run is looked up a dozen times in a row, and a new string would be hashed each time. */
let latest = { job: '', at: 0, key: '0 ' };

export function keyOf({ job, at }: RunId): string {
  if (at !== latest.at || job !== latest.job) latest = { job, at, key: `${at} ${job}` };
  return latest.key;
}

export function isActive({ state }: Run): boolean {
  return state === 'running' || state === 'overdue';
}

export function isOpen(run: Run): boolean {
  return isActive(run) || run.state === 'interrupted';
}

export function isSuccess(state: RunState | Outcome): boolean {
  return state === 'succeeded' || state === 'finished';
}

/** Whether the job itself came to an end, by returning or throwing. */
export function isComplete({ state }: Run): boolean {
  return isSuccess(state) || state === 'failed';
}

/** The record after its runner has gone: open for another attempt, or lost. */
export function interrupted(run: Run, unixMs: number): Run {
  return run.atMostOnce || run.attempt >= run.maxAttempts
    ? { ...run, state: 'lost', endedAt: unixMs }
    : { ...run, state: 'interrupted' };
}

/** The record after a report, or undefined if the report changes nothing. */
export function reported(run: Run, from: string, report: Report, unixMs: number): Run | undefined {
  const { outcome, attempt, startedAt = run.startedAt } = report;
  const isCurrent = isActive(run) && run.runner === from && run.attempt === attempt;
  // A superseded attempt that succeeds has done the work. One that fails must not end its successor.
  const completes = isSuccess(outcome) || (outcome === 'failed' && !isActive(run));
  if (!isCurrent && (!completes || isComplete(run))) return undefined;
  switch (outcome) {
    case 'interrupted':
      return interrupted(run, unixMs);
    case 'unused':
      return interrupted({ ...run, attempt: attempt - 1 }, unixMs);
    case 'overdue':
      return run.state === 'overdue' ? undefined : { ...run, state: 'overdue' };
    default:
      return { ...run, state: outcome, runner: from, attempt, startedAt, endedAt: unixMs };
  }
}

/** Whether the record of another group replaces ours when the groups merge. */
export function supersedes(theirs: Run, ours: Run): boolean {
  return !isComplete(ours) && (isComplete(theirs) || theirs.attempt > ours.attempt);
}
