import { isRecord } from '@ml/runtime';
import type { Voter } from './voters.ts';

/** A fire: one run of a job, which is due at a certain time. Only one member is to run it. */
export interface FireId {
  readonly job: string;
  /** When it is due, in Unix milliseconds. */
  readonly at: number;
}

/** Who runs a fire, or did. */
export interface RunNews extends FireId {
  /** 0, and one more each time that the member that ran it was gone. */
  readonly attempt: number;
  readonly runner: string;
  readonly done: boolean;
}

/** What a member asks a voter. */
export interface Question extends FireId {
  readonly attempt: number;
  /** The voters of this time are asked: those of the fire at first, the present ones when it is run again. */
  readonly votersAt: number;
  /** The number of the question, for this fire or others. */
  readonly round: number;
}

/**
 * `yes`: this voter votes for no other member in this attempt. `later`: ask again, from `attempt` on. `never`: it will
 * not vote for this fire any more.
 */
export type Vote = 'yes' | 'later' | 'never';

/** What members tell each other. All but `ask` and `join` are sent without being asked, or as an answer to these. */
export type OnceMessage =
  /** Asks a voter for its vote. */
  | ({ readonly type: 'ask' } & Question)
  | ({
      readonly type: 'vote';
      readonly round: number;
      readonly vote: Vote;
      readonly attempt: number;
      readonly news: readonly RunNews[];
      readonly voters: readonly Voter[];
    } & FireId)
  /** The sender does not need the votes of this round. */
  | ({ readonly type: 'release'; readonly round: number } & FireId)
  /** Runs that have started or ended. Sent again each second while they go on. */
  | { readonly type: 'runs'; readonly runs: readonly RunNews[] }
  /** The sender wants to become a voter. It is in its own list. */
  | { readonly type: 'join'; readonly round: number; readonly voters: readonly Voter[] }
  /** Whether the sender counts the other one in all of its votes from now on. */
  | {
      readonly type: 'joined';
      readonly round: number;
      readonly known: boolean;
      readonly voters: readonly Voter[];
    }
  | { readonly type: 'voters'; readonly voters: readonly Voter[] };

/** Messages about jobs with longer names are ignored. */
export const MAX_JOB_LENGTH = 1024;
const MAX_ID_LENGTH = 512;
const MAX_ITEMS = 10_000;

/** Checks a message of another member. Undefined if it is not one. */
export function readMessage(data: unknown): OnceMessage | undefined {
  if (!isRecord(data)) return undefined;
  const { type, job, at, attempt, votersAt, round, vote, news, runs, known, voters } = data;
  switch (type) {
    case 'ask':
      return isJob(job) && isTime(at) && isCount(attempt) && isTime(votersAt) && isCount(round)
        ? { type, job, at, attempt, votersAt, round }
        : undefined;
    case 'vote':
      return isJob(job) &&
        isTime(at) &&
        isCount(attempt) &&
        isCount(round) &&
        (vote === 'yes' || vote === 'later' || vote === 'never') &&
        isList(news, isRunNews) &&
        isList(voters, isVoter)
        ? { type, job, at, attempt, round, vote, news, voters }
        : undefined;
    case 'release':
      return isJob(job) && isTime(at) && isCount(round) ? { type, job, at, round } : undefined;
    case 'runs':
      return isList(runs, isRunNews) ? { type, runs } : undefined;
    case 'join':
      return isCount(round) && isList(voters, isVoter) ? { type, round, voters } : undefined;
    case 'joined':
      return isCount(round) && typeof known === 'boolean' && isList(voters, isVoter)
        ? { type, round, known, voters }
        : undefined;
    case 'voters':
      return isList(voters, isVoter) ? { type, voters } : undefined;
    default:
      return undefined;
  }
}

function isRunNews(value: unknown): value is RunNews {
  if (!isRecord(value)) return false;
  const { job, at, attempt, runner, done } = value;
  return isJob(job) && isTime(at) && isCount(attempt) && isId(runner) && typeof done === 'boolean';
}

function isVoter(value: unknown): value is Voter {
  if (!isRecord(value)) return false;
  const { id, since, until, admitted, missedBy } = value;
  return (
    isId(id) &&
    isTime(since) &&
    isTime(until) &&
    typeof admitted === 'boolean' &&
    isList(missedBy, isId)
  );
}

function isList<T>(value: unknown, isItem: (item: unknown) => item is T): value is readonly T[] {
  return Array.isArray(value) && value.length <= MAX_ITEMS && value.every(isItem);
}

function isJob(value: unknown): value is string {
  return typeof value === 'string' && value.length <= MAX_JOB_LENGTH;
}

function isId(value: unknown): value is string {
  return typeof value === 'string' && value.length <= MAX_ID_LENGTH;
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}

function isTime(value: unknown): value is number {
  return typeof value === 'number' && Number.isFinite(value);
}
