import { includesJob, type Moment, type OnceContext } from './context.ts';
import { type Fire, holderOf } from './fires.ts';
import type { FireId, Question, Vote } from './messages.ts';
import { CLOCK_DIFFERENCE_MS } from './voters.ts';

/** Fires that are older cannot be run. Votes are remembered for longer. */
export const MAX_AGE_MS = 60_000;
/** A vote without news of a run keeps other runs of the job waiting for this long. */
const VOTE_HOLDS_MS = 5000;

/** A vote, and the first attempt in which this voter could say yes. */
export interface Answer {
  readonly vote: Vote;
  readonly attempt: number;
}

const NEVER: Answer = { vote: 'never', attempt: 0 };

/**
 * The votes of this member. In each attempt it votes for one member, until that member releases the vote. If that
 * member is gone, the next attempt begins.
 */
export class Ballots {
  readonly #context: OnceContext;
  /** The latest time whose voters this member has voted with, in Unix milliseconds. */
  #latest: number = Number.NEGATIVE_INFINITY;

  constructor(context: OnceContext) {
    this.#context = context;
  }

  get latest(): number {
    return this.#latest;
  }

  /** Answers the question of a member, which can be this one. */
  vote({ now, unixMs }: Moment, from: string, question: Question): Answer {
    const { options, voters, fires } = this.#context;
    const { job, at, attempt, votersAt, round } = question;
    const known = fires.find(question);
    if (known?.done === true) return NEVER;
    if (!voters.mayVote(options.self, votersAt) || votersAt > unixMs + CLOCK_DIFFERENCE_MS) {
      return { vote: 'later', attempt: 0 };
    }
    // This member may have forgotten how it has voted.
    if (known === undefined && at < unixMs - MAX_AGE_MS) return NEVER;
    const overlap = this.overlap(now, question);
    if (overlap !== undefined) return { vote: overlap, attempt: 0 };

    const fire = fires.open(question, now);
    const first = this.#firstAttempt(now, from, fire);
    if (first === undefined) return { vote: 'later', attempt: fire.attempt };
    if (Math.max(first, attempt) > 0 && includesJob(options.atMostOnce, job)) return NEVER;
    if (attempt < first) return { vote: 'later', attempt: first };
    fire.attempt = attempt;
    fire.runner = undefined;
    fire.votedFor = { id: from, round };
    fire.changedAt = now;
    this.#latest = Math.max(this.#latest, votersAt);
    return { vote: 'yes', attempt };
  }

  /** A member does not need the vote of a round any more. */
  release(from: string, id: FireId, round: number): void {
    const fire = this.#context.fires.find(id);
    if (fire?.votedFor?.id === from && fire.votedFor.round <= round) fire.votedFor = undefined;
  }

  /** What this member has to answer if another fire of the job keeps this one from running. */
  overlap(now: number, { job, at }: FireId): Vote | undefined {
    const { options, presence, fires } = this.#context;
    if (!includesJob(options.noOverlap, job)) return undefined;
    let overlap: Vote | undefined;
    for (const fire of fires) {
      if (fire.job !== job || fire.at === at || fire.done) continue;
      const holder = holderOf(fire);
      if (holder === undefined || presence.isGone(holder, now)) continue;
      if (fire.runner !== undefined) return 'never';
      if (fire.changedAt + VOTE_HOLDS_MS > now) overlap = 'later';
    }
    return overlap;
  }

  /** The first attempt in which `from` can have the vote. Undefined while another member has it, or runs the fire. */
  #firstAttempt(now: number, from: string, fire: Fire): number | undefined {
    const holder = holderOf(fire);
    const hasVote = holder === from && fire.runner === undefined;
    if (holder === undefined || hasVote) return fire.attempt;
    return this.#context.presence.isGone(holder, now) ? fire.attempt + 1 : undefined;
  }
}
