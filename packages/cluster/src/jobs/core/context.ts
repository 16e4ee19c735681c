import type { Random } from '@ml/runtime';
import type { Fires, StartAgain } from './fires.ts';
import type { FireId, OnceMessage } from './messages.ts';
import type { Presence } from './presence.ts';
import type { Voters } from './voters.ts';

/** All jobs, none, or those with these names. */
export type JobFilter = boolean | readonly string[];

export interface OnceCoreOptions {
  /** Id of this member. */
  readonly self: string;
  /** A run needs more than half of this number of votes, even if there are fewer voters. */
  readonly voters: number;
  /** Jobs that are not started again when the member that ran them is gone. */
  readonly atMostOnce: JobFilter;
  /** Jobs that do not start while an earlier run of the same job goes on. */
  readonly noOverlap: JobFilter;
  readonly random: Random;
}

/** A moment, by both clocks of the runtime, in milliseconds. `now` is the monotonic one. */
export interface Moment {
  readonly now: number;
  readonly unixMs: number;
}

/** What came of a call. */
export type Verdict =
  | { readonly type: 'run'; readonly attempt: number }
  /** Another member runs it or has run it, or an earlier run of the job goes on. */
  | { readonly type: 'skip' }
  | ({ readonly type: 'noMajority' } & Minority);

/** Too few voters agreed. */
export interface Minority {
  readonly votes: number;
  readonly needed: number;
  /** Voters that are gone, but whose process may still run. */
  readonly silent: readonly string[];
}

export type OnceEffect =
  | { readonly type: 'send'; readonly to: readonly string[]; readonly message: OnceMessage }
  | ({ readonly type: 'answer'; readonly verdict: Verdict } & FireId)
  /** The member that ran a fire is gone, and this one has to run it. */
  | ({ readonly type: 'restart'; readonly again: StartAgain } & FireId)
  /** The member that ran a fire is gone, and no majority agreed to run it again. */
  | ({ readonly type: 'abandoned' } & FireId);

export function includesJob(filter: JobFilter, job: string): boolean {
  return typeof filter === 'boolean' ? filter : filter.includes(job);
}

/** What the parts of the core share. */
export interface OnceContext {
  readonly options: OnceCoreOptions;
  readonly presence: Presence;
  readonly voters: Voters;
  readonly fires: Fires;
  readonly emit: (effect: OnceEffect) => void;
  /** Sends a message to some members. This one and those that are gone are left out. */
  readonly send: (to: readonly string[], message: OnceMessage) => void;
}
