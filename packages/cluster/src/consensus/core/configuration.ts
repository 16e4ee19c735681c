/** A process that a group knows of. */
export interface Peer {
  /** The member id. Empty for an address from discovery at which no process is known. */
  readonly id: string;
  /** How often the process has changed groups. It forgets its vote each time, so each incarnation is a new Raft server. */
  readonly incarnation: number;
  readonly address: string;
  /** Whether discovery has ever listed the address. */
  readonly listed: boolean;
}

export interface Member extends Peer {
  /** False for a learner, which gets all entries and counts in no majority. */
  readonly voter: boolean;
}

/** A process that is not in this group, and could be in another. */
export interface Outsider extends Peer {
  /**
   * Whether a group has already started without this process. A later group then need not outnumber it, unless gossip
   * or discovery lists it again.
   */
  readonly wasOutnumbered: boolean;
}

/**
 * The stages of a group, from the weakest. To *grant* is to hand out a run of a job, or a lock.
 * - `forming`: the group grants nothing until its members outnumber the outsiders that may be alive.
 * - `running`: the group grants, but another group may do so too behind a partition.
 * - `proven`: the group has no outsiders, so no other group can become proven.
 */
export const STAGES = ['forming', 'running', 'proven'] as const;
export type Stage = (typeof STAGES)[number];

/** Raft's configuration, and what the group knows of its predecessors. It is small, and replicated whole. */
export interface Configuration {
  readonly stage: Stage;
  /** The group that this one replaces. Empty at a cold start. */
  readonly parent: string;
  readonly members: readonly Member[];
  readonly outsiders: readonly Outsider[];
  /** Whether this group or an ancestor has had enough members to become proven. */
  readonly established: boolean;
  /** When the group became proven, plus a margin for clock skew. Unix milliseconds. */
  readonly provenFrom: number;
}

/** Clocks may differ by one second. The rest is margin. */
export const CLOCK_SKEW_MS = 1500;
/** More voters would make commits slower, not safer. Further members are learners. */
export const MAX_VOTERS = 7;
/** Without the option `voters`, the first proven group needs a majority of this many processes. */
export const DEFAULT_VOTERS = 3;

export function majority(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** Whether more than half of the voters agree. */
export function isQuorum(members: readonly Member[], agrees: (voter: Member) => boolean): boolean {
  const voters = members.filter(({ voter }) => voter);
  return voters.filter(agrees).length >= majority(voters.length);
}

/** How many members must hold an entry for it to commit, besides a majority of the voters. */
export function minimumOf({ voters = 1 }: { readonly voters: number | undefined }): number {
  return majority(voters);
}

/** The members and outsiders of a group. The group that replaces it starts with these as its outsiders. */
export function peersOf({ members, outsiders }: Configuration): Outsider[] {
  const former = members.map(({ voter: _, ...peer }) => ({ ...peer, wasOutnumbered: false }));
  return [...former, ...outsiders];
}

/** Whether no other proven group can have existed at or after this time. */
export function isProven({ stage, provenFrom }: Configuration, unixMs: number): boolean {
  return stage === 'proven' && unixMs >= provenFrom;
}
