import type { Configuration } from './configuration.ts';

/** The application's part of an entry or a message. Consensus never looks into it. */
export type Payload = object;

/** The term and index of an entry. */
export interface Position {
  readonly term: number;
  readonly index: number;
}

export interface Entry {
  /** Present if it changes. */
  readonly configuration?: Configuration;
  readonly payload: Payload;
}

/** The whole document. Its payload is the update of an empty state. */
export interface Snapshot extends Position, Required<Entry> {}

/**
 * What a process has in place of Raft's log: the result of all its entries, committed or not. The application holds the
 * rest of that state.
 */
export interface Document {
  readonly group: string;
  position: Position;
  configuration: Configuration;
}

/** The replicated state of jobs or of locks. Entries are applied when they arrive, so it must not act before the commit. */
export interface Application {
  /** Applies an entry of the leader. */
  apply(update: Payload): void;
  /** Replaces the state. */
  restore(snapshot: Payload): void;
  snapshot(): Payload;
  /** One update with the effect of the latest ones. Of none, an update that changes nothing. */
  combine(updates: readonly Payload[]): Payload;
  /** The members that hold a lease, and so need every heartbeat. */
  leaseHolders(): ReadonlySet<string>;
  /** This process has become leader. `reply` sends to a member. */
  lead(reply: (to: string, payload: Payload) => void): Proposer;
  /** A reply of the leader has arrived. */
  onReply(payload: Payload): void;
  /** A leader with a quorum has heard this process within the last second, or three if it is quiescent and so holds no lease. */
  onHeard(): void;
  /** Sends requests with `Consensus.request`. `repeats`: all open ones, since they or their answers may be lost. */
  sendRequests(repeats: boolean, hasNewLeader: boolean): void;
  /** The state up to this index is committed. Can be repeated. */
  onCommit(index: number): void;
  /** When {@link sendRequests} next has something to send, as `Time.now`. */
  readonly dueAt: number;
  /** False while it has open requests or leases, which need every tick. */
  readonly isIdle: boolean;
}

/** What a leader knows when it writes an entry. */
export interface Round {
  /** The index of the entry. */
  readonly index: number;
  /** The configuration that the entry leads to. */
  readonly configuration: Configuration;
  /** The states that the members who join with this entry bring from other groups. */
  readonly inherited: readonly Payload[];
  /** Whether to check leases: a tick has passed, or something is new about the members. */
  readonly isReview: boolean;
  /** False while the group is forming, or too few members answer. */
  readonly mayGrant: boolean;
  readonly isLeaving: (id: string) => boolean;
}

/** The application's side of one term of leadership. Requests wait in it until the next entry is written. */
export interface Proposer {
  /** A message of this process has arrived, or it is the leader and a tick has passed. */
  hear(id: string): void;
  receive(from: string, request: Payload, isMember: boolean): void;
  /** Whether requests wait: of one member, or of any. */
  hasRequests(from?: string): boolean;
  /** Decides on the requests and changes the state. Undefined if nothing changes. */
  propose(round: Round): Proposal | undefined;
}

export interface Proposal {
  readonly update: Payload;
  /** A member waits for the commit, so the news cannot wait for a heartbeat. */
  readonly isAwaited: boolean;
  /** If only these members wait, the entry goes at once just to them and to a majority. */
  readonly awaitedBy?: ReadonlySet<string> | undefined;
}

export function snapshotOf({ position, configuration }: Document, state: Application): Snapshot {
  return { ...position, configuration, payload: state.snapshot() };
}

/** Negative if `a` is less up to date than `b`. */
export function compare(a: Position, b: Position): number {
  return a.term - b.term || a.index - b.index;
}
