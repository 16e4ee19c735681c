import type { FireId, RunNews, Vote } from './messages.ts';

/** Starts a job again on this member. */
export type StartAgain = () => void;

/** This member wants to run a fire, and asks for the votes. */
export interface Claim {
  /** `call`: a scheduler waits for the answer. `restart`: the member that ran the fire is gone. */
  readonly type: 'call' | 'restart';
  /** When this member gives up. */
  readonly endsAt: number;
  /** When the next round begins. During a round: when that ends. */
  dueAt: number;
  attempt: number;
  /** How many voters agreed in the last round. */
  agreed: number;
  /** Undefined between two rounds. */
  round: Round | undefined;
}

/** One question to all voters, and their answers. */
interface Round {
  readonly number: number;
  readonly votersAt: number;
  readonly asked: readonly string[];
  /** By member, this one included. */
  readonly votes: Map<string, Vote>;
}

/** What this member knows about a fire. */
export interface Fire extends FireId {
  /** The last attempt that this member has voted in or heard of. */
  attempt: number;
  /** Who has the vote of this member in this attempt. */
  votedFor: { readonly id: string; readonly round: number } | undefined;
  /** Who has won this attempt. */
  runner: string | undefined;
  done: boolean;
  /** Undefined if this member does not want to run it now. */
  claim: Claim | undefined;
  /** Starts the job on this member if the one that runs it is gone. Undefined if that is not possible or not wanted. */
  again: StartAgain | undefined;
  /** When this member last voted on the fire or heard of the run. */
  changedAt: number;
}

/** Fires are remembered this long after the last news of them, in milliseconds. */
const REMEMBER_MS = 120_000;

/** The fires that this member knows. */
export class Fires {
  readonly #fires = new Map<string, Fire>();

  [Symbol.iterator](): IterableIterator<Fire> {
    return this.#fires.values();
  }

  find(id: FireId): Fire | undefined {
    return this.#fires.get(keyOf(id));
  }

  /** Finds a fire, or adds it. */
  open({ job, at }: FireId, now: number): Fire {
    const key = keyOf({ job, at });
    let fire = this.#fires.get(key);
    if (fire === undefined) {
      fire = {
        job,
        at,
        attempt: 0,
        votedFor: undefined,
        runner: undefined,
        done: false,
        claim: undefined,
        again: undefined,
        changedAt: now,
      };
      this.#fires.set(key, fire);
    }
    return fire;
  }

  /** Takes news of a run. Old news changes nothing. */
  learn({ job, at, attempt, runner, done }: RunNews, now: number): void {
    const fire = this.open({ job, at }, now);
    const isSameRun = runner === fire.runner && attempt === fire.attempt;
    if (isSameRun) fire.changedAt = now;
    const isNews =
      attempt > fire.attempt ||
      (attempt === fire.attempt && (fire.runner === undefined || (done && !fire.done)));
    if (!isNews) return;
    Object.assign(fire, { attempt, runner, done, votedFor: undefined, changedAt: now });
    if (done) fire.again = undefined;
  }

  /** Forgets fires that nobody has said anything about for long. */
  expire(now: number): void {
    for (const [key, fire] of this.#fires) {
      if (fire.claim === undefined && fire.changedAt + REMEMBER_MS < now) this.#fires.delete(key);
    }
  }
}

/** The member that runs the fire or, as far as this one knows, is about to. */
export function holderOf({ runner, votedFor }: Fire): string | undefined {
  return runner ?? votedFor?.id;
}

/** What others should know about a fire. */
export function newsOf({ job, at, attempt, runner, done }: Fire): readonly RunNews[] {
  return runner === undefined ? [] : [{ job, at, attempt, runner, done }];
}

/** A text that is different for each fire. */
export function keyOf({ job, at }: FireId): string {
  return `${at} ${job}`;
}
