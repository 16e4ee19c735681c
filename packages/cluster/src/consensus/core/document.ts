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

/** The whole replicated state. Its payload is the update that builds that state from an empty one. */
export interface Snapshot extends Position, Required<Entry> {}

/**
 * What a process has in place of Raft's log: the result of all its entries, committed or not. The application holds the
 * rest of that state.
 */
export interface Document {
  readonly group: string;
  position: Position;
  configuration: Configuration;
  /**
   * The configuration that the entry `index` has replaced, until that entry is known to be committed. If it never is,
   * the replaced configuration can still elect a leader.
   */
  replaced?: { readonly index: number; readonly configuration: Configuration } | undefined;
}

/** The configurations under which a document's group may be running. */
export function configurationsOf(document: Document | undefined): Configuration[] {
  return [document?.replaced, document].flatMap((each) => each?.configuration ?? []);
}

/** Records a new log entry's position and configuration. As in Raft, a configuration applies before it is committed. */
export function moveTo(document: Document, position: Position, { configuration }: Entry): void {
  document.position = position;
  if (configuration === undefined) return;
  document.replaced = { index: position.index, configuration: document.configuration };
  document.configuration = configuration;
}

/**
 * The replicated state machine, of jobs or of locks. It applies entries on arrival, so it must not act on them before
 * their commit.
 */
export interface Application {
  /** Applies an entry of the leader. */
  apply(update: Payload): void;
  /** Replaces the state. */
  restore(snapshot: Payload): void;
  snapshot(): Payload;
  /** Merges the latest updates into one. For an empty list, returns an update that changes nothing. */
  combine(updates: readonly Payload[]): Payload;
  /** The members that hold a lease, and so need every heartbeat. */
  leaseHolders(): ReadonlySet<string>;
  /** This process has become leader. `reply` sends to a member. */
  lead(reply: (to: string, payload: Payload) => void): Proposer;
  /** A reply of the leader has arrived. */
  onReply(payload: Payload): void;
  /**
   * Called when a leader with a quorum has heard from this process within the last second. For a quiescent member (see
   * `Followers`), which holds no lease, the limit is three seconds.
   */
  onHeard(): void;
  /**
   * Sends requests with `Consensus.request`. With `repeats` it sends all open ones again, since they or their answers
   * may be lost.
   */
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
  /** The application states that the members who join with this entry bring from their former groups. */
  readonly inherited: readonly Payload[];
  /** Whether to check the leases, because a tick has passed or the members have changed. */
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
  /** Whether requests of the member `from` are waiting, or of any member if `from` is absent. */
  hasRequests(from?: string): boolean;
  /** Decides on the requests and changes the state. Undefined if nothing changes. */
  propose(round: Round): Proposal | undefined;
}

export interface Proposal {
  readonly update: Payload;
  /**
   * Whether a member waits for this entry. Its commit is then announced at once, instead of with the next heartbeat.
   */
  readonly isAwaited: boolean;
  /** The members that wait, if known. The entry then goes at once only to them and to a majority of the voters. */
  readonly awaitedBy?: ReadonlySet<string> | undefined;
}

export function snapshotOf({ position, configuration }: Document, state: Application): Snapshot {
  return { ...position, configuration, payload: state.snapshot() };
}

/** Negative if `a` is less up to date than `b`. */
export function compare(a: Position, b: Position): number {
  return a.term - b.term || a.index - b.index;
}
