/**
 * Who may vote, and how many votes start a run.
 *
 * A run starts when more than half of the voters agree. That is safe only if all members count the same voters, also
 * while some of them are cut off. So a new member does not vote until more than half of the present voters know of it,
 * and each answer to a question for votes brings the list of its sender along.
 */
export interface Voter {
  readonly id: string;
  /** It votes on fires of this time and later. Unix milliseconds. */
  readonly since: number;
  /** It does not vote on fires of this time and later. {@link NEVER} while it may be alive. */
  readonly until: number;
  /** False while it waits for the others to know of it. */
  readonly admitted: boolean;
  /** Voters that have not heard of it for a long time. Its votes do not count until it is admitted again. */
  readonly missedBy: readonly string[];
}

/** A time that does not come. Not infinity, which some encodings do not have. */
export const NEVER: number = Number.MAX_SAFE_INTEGER;

export interface VotersOptions {
  /** This member. */
  readonly self: string;
  /** A run needs more than half of this number of votes, even if there are fewer voters. */
  readonly atLeast: number;
}

/** The clocks of two members may differ by this much, and a message takes some of it. Documented as one second. */
export const CLOCK_DIFFERENCE_MS = 1500;
/** More voters than this make a vote slower, not safer. Other members still run jobs. */
const MAX_VOTERS = 7;
/**
 * Voters that are gone are remembered this long, so that the list of a member that was cut off does not bring them
 * back.
 */
const REMEMBER_GONE_MS = 600_000;

/** The voters as this member knows them. */
export class Voters {
  readonly #self: string;
  readonly #atLeast: number;
  readonly #voters = new Map<string, Voter>();

  constructor({ self, atLeast }: VotersOptions) {
    this.#self = self;
    this.#atLeast = atLeast;
  }

  /** The list that goes to other members. */
  list(): readonly Voter[] {
    return [...this.#voters.values()];
  }

  find(id: string): Voter | undefined {
    return this.#voters.get(id);
  }

  /** Those that count for a fire: more than half of them have to agree. Some of them may not vote yet, or not any more. */
  at(fireAt: number): readonly Voter[] {
    return this.list().filter((voter) => countsAt(voter, fireAt));
  }

  /** How many votes start a run. */
  needed(fireAt: number): number {
    return majority(Math.max(this.#atLeast, this.at(fireAt).length));
  }

  /** Whether a member may vote on a fire. */
  mayVote(id: string, fireAt: number): boolean {
    const voter = this.#voters.get(id);
    return voter !== undefined && hasVote(voter) && countsAt(voter, fireAt);
  }

  /** Adds what another member knows. */
  merge(others: readonly Voter[]): void {
    for (const other of others) {
      const known = this.#voters.get(other.id);
      this.#voters.set(other.id, known === undefined ? other : merged(known, other));
    }
  }

  /** A member has become a voter. */
  admit(id: string): void {
    const voter = this.#voters.get(id);
    if (voter !== undefined) this.#voters.set(id, { ...voter, admitted: true });
  }

  /** A member does not want to become a voter any more, so nobody has to count it. */
  withdraw(id: string): void {
    const voter = this.#voters.get(id);
    if (voter?.admitted === false) this.#voters.set(id, { ...voter, until: voter.since });
  }

  /** The process of a member has ended, so it will not vote any more. False if that was known. */
  end(id: string, unixMs: number): boolean {
    const voter = this.#voters.get(id);
    if (voter === undefined || voter.until !== NEVER) return false;
    // It may have voted on fires that are in the future by our clock.
    this.#voters.set(id, { ...voter, until: unixMs + 2 * CLOCK_DIFFERENCE_MS });
    return true;
  }

  /**
   * This member has not heard of another one for a long time. When more than half of the voters say so, it
   * loses its vote. Call this only if this member hears from more than half of the voters.
   */
  miss(id: string, unixMs: number): void {
    const voter = this.#voters.get(id);
    if (voter === undefined || voter.missedBy.includes(this.#self)) return;
    this.#voters.set(id, { ...voter, missedBy: [...voter.missedBy, this.#self] });
    this.settle(unixMs);
  }

  /** Takes the vote from those that more than half of the voters miss, and forgets those that went away long ago. */
  settle(unixMs: number): void {
    const voters = this.at(unixMs);
    for (const { id, missedBy } of voters) {
      const missing = voters.filter((voter) => missedBy.includes(voter.id)).length;
      if (missing >= majority(voters.length)) this.end(id, unixMs);
    }
    for (const { id, until } of this.list()) {
      if (until + REMEMBER_GONE_MS < unixMs) this.#voters.delete(id);
    }
  }

  /** Whether this member should ask to become a voter. `workers`: ids of the living members that run jobs, sorted. */
  isWanted(workers: readonly string[], unixMs: number): boolean {
    const isVoter = (id: string): boolean => {
      const voter = this.#voters.get(id);
      return voter !== undefined && hasVote(voter) && unixMs < voter.until;
    };
    if (isVoter(this.#self)) return false;
    const waiting = workers.filter((id) => !isVoter(id));
    const free = Math.max(MAX_VOTERS, this.#atLeast) - (workers.length - waiting.length);
    return waiting.indexOf(this.#self) < free;
  }

  /**
   * Whether the members that have written this one into their lists are enough to admit it as a voter from `since` on:
   * more than half of the voters. At the start of a cluster nobody has a vote. Then more than half of those that want one
   * are needed, and as many members as for a run.
   */
  isAdmitted(since: number, knownBy: ReadonlySet<string>): boolean {
    // Of two members that want to vote from the same time on, the one with the smaller id comes first.
    const earlier = this.at(since).filter((voter) => voter.since < since || voter.id < this.#self);
    const voters = earlier.filter(({ admitted }) => admitted);
    if (voters.length === 0) {
      const founders = 1 + earlier.filter(({ id }) => knownBy.has(id)).length;
      const members = 1 + knownBy.size;
      return founders >= majority(earlier.length + 1) && members >= majority(this.#atLeast);
    }
    const count = voters.filter(({ id }) => this.mayVote(id, since) && knownBy.has(id)).length;
    return count >= majority(earlier.length);
  }
}

/** Whether the member belongs to the voters of a fire. */
function countsAt({ since, until }: Voter, fireAt: number): boolean {
  return since <= fireAt && fireAt < until;
}

function hasVote({ admitted, missedBy }: Voter): boolean {
  return admitted && missedBy.length === 0;
}

function majority(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** The same result in any order. */
function merged(a: Voter, b: Voter): Voter {
  if (a.since !== b.since) return a.since > b.since ? a : b;
  return {
    id: a.id,
    since: a.since,
    until: Math.min(a.until, b.until),
    admitted: a.admitted || b.admitted,
    missedBy: [...new Set([...a.missedBy, ...b.missedBy])],
  };
}
