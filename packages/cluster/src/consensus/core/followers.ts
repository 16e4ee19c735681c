import { isQuorum, MAX_VOTERS, type Member, majority, minimumOf } from './configuration.ts';
import type { Context } from './context.ts';
import {
  type Application,
  type Document,
  type Entry,
  type Position,
  snapshotOf,
} from './document.ts';
import type { GroupBody, MessageOf } from './messages.ts';

/**
 * A member that has not answered for this long is late: its lease is not renewed and it is not relied on. It is below the
 * election timeout, so a leader that is cut off stops renewing leases before the others time out and elect another.
 */
export const LATE_MS = 1000;
/** A quiescent member gets a heartbeat after this silence, well before it would time out or be removed. */
const QUIESCENT_MS = 2000;
/** An entry that is sent at most this long before a heartbeat is due replaces that heartbeat. */
const EARLY_MS = 500;
/** A follower asks for a snapshot with each append until one arrives. Answering each would flood a slow one. */
const SNAPSHOT_INTERVAL_MS = 2000;
/**
 * Once a follower lacks this many entries, the next entry goes to all followers. That bounds the size of a catch-up
 * message.
 */
const MAX_THRIFTY_ENTRIES = 64;

/** What the leader of one term works on. */
export interface Leadership {
  readonly document: Document;
  readonly application: Application;
  readonly term: number;
  readonly send: (to: readonly string[], body: GroupBody, isRoutine?: boolean) => void;
}

interface Follower {
  member: Member;
  /** The index that it has acknowledged in this term, or -1. */
  matchIndex: number;
  /** The last entry that it was sent. */
  sent: Position;
  /** The commit index that it was told last. */
  commitIndex: number;
  heardAt: number;
  requestedAt: number;
  snapshotAt: number;
  canQuiesce: boolean;
  canCommit: boolean;
}

/** Followers that get the same `append` message. */
interface Audience {
  readonly previous: Position;
  readonly isLate: boolean;
  readonly isOneWay: boolean;
  readonly commitIndex: number;
  readonly ids: string[];
}

/**
 * What a leader knows about the other members, and what it sends them.
 *
 * Most members of a large group are learners without a lease, and nothing waits for their answers. They are *quiescent*:
 * they get several entries in one message after the commit, and answer every two seconds.
 */
export class Followers {
  readonly #context: Context;
  readonly #leadership: Leadership;
  readonly #all = new Map<string, Follower>();
  /** The entries that some follower was not sent yet, up to the latest. */
  #backlog: Entry[] = [];

  constructor(context: Context, leadership: Leadership) {
    this.#context = context;
    this.#leadership = leadership;
    this.#track(leadership.document.position);
  }

  /**
   * Whether a majority has answered within `LATE_MS`. If so, no other leader can have been elected and be expiring
   * leases.
   */
  get isConfirmed(): boolean {
    const { members } = this.#leadership.document.configuration;
    return isQuorum(members, (member) => this.silenceMs(member) <= LATE_MS);
  }

  /** The time since the member's last message. 0 for the leader itself. */
  silenceMs({ id }: Member): number {
    const { now } = this.#context.time;
    return now - (this.#all.get(id)?.heardAt ?? now);
  }

  matchIndexOf({ id }: Member): number {
    return this.#all.get(id)?.matchIndex ?? this.#leadership.document.position.index;
  }

  /**
   * Records that a follower has sent a message. Returns false if the sender is no follower, or is one only in another
   * incarnation.
   */
  hear(id: string, incarnation: number, isRequest: boolean): boolean {
    const follower = this.#all.get(id);
    // A sender with another incarnation has changed groups since, so its acknowledgements do not count here.
    if (follower?.member.incarnation !== incarnation) return false;
    follower.heardAt = this.#context.time.now;
    if (isRequest) follower.requestedAt = follower.heardAt;
    return true;
  }

  /** Records an `ack`. Returns true if it is the follower's first for an entry of this term. */
  acknowledge(
    id: string,
    { index, canQuiesce = false, canCommit = false }: MessageOf<'ack'>,
  ): boolean {
    const follower = this.#all.get(id);
    if (follower === undefined) return false;
    const isFirst = follower.matchIndex < 0 && index >= 0;
    follower.matchIndex = Math.max(follower.matchIndex, index);
    follower.canQuiesce = canQuiesce;
    follower.canCommit ||= canCommit;
    if (index < 0) this.#sendSnapshot(follower);
    return isFirst;
  }

  /**
   * Replicates the latest entry. Returns whether the entry was *thrifty*, that is, sent only to `awaitedBy` and a
   * majority of the voters.
   */
  publish(entry: Entry, commitIndex: number, awaitedBy?: ReadonlySet<string>): boolean {
    const { position } = this.#leadership.document;
    const few = awaitedBy && this.#majorityWith(awaitedBy);
    this.#backlog.push(entry);
    for (const follower of entry.configuration ? this.#track(position) : [])
      this.#sendSnapshot(follower);
    this.#append(
      commitIndex,
      (follower, isQuiet) =>
        few?.has(follower.member.id) ?? (!isQuiet && follower.sent !== position),
    );
    return few !== undefined;
  }

  heartbeat(commitIndex: number): void {
    this.#append(commitIndex, ({ member }, isQuiet) => {
      return !isQuiet || this.silenceMs(member) >= QUIESCENT_MS;
    });
  }

  /** Sends all followers the entries that they lack. */
  catchUp(commitIndex: number): void {
    const { position } = this.#leadership.document;
    if (this.#backlog.length > 0) this.#append(commitIndex, ({ sent }) => sent !== position);
  }

  /** Tells the followers that do not know yet that the index `awaited` is committed. */
  announce(commitIndex: number, awaited: number): void {
    const ids: string[] = [];
    for (const [id, follower] of this.#all) {
      // A follower that was not sent the entry yet learns of the commit together with it.
      if (follower.commitIndex >= awaited || follower.sent.index < commitIndex) continue;
      follower.commitIndex = commitIndex;
      ids.push(id);
    }
    this.#leadership.send(ids, { type: 'commit', index: commitIndex }, true);
  }

  /** These members, and the most up-to-date voters to make a majority. Undefined if all have to get the next entry. */
  #majorityWith(ids: ReadonlySet<string>): ReadonlySet<string> | undefined {
    const { options } = this.#context;
    const voters = this.#leadership.document.configuration.members.filter(({ voter }) => voter);
    const needed = majority(voters.length);
    // If the option `voters` asks for more holders than a majority, an entry that went only to a majority could not commit.
    if (this.#backlog.length >= MAX_THRIFTY_ENTRIES || minimumOf(options) > needed)
      return undefined;
    const chosen = new Set(ids).add(options.id);
    const others = voters.filter(({ id }) => !chosen.has(id));
    const missing = Math.max(0, needed - (voters.length - others.length));
    others.sort((a, b) => this.matchIndexOf(b) - this.matchIndexOf(a));
    for (const { id } of others.slice(0, missing)) chosen.add(id);
    return chosen;
  }

  /**
   * Whether the latest entry is committed as soon as this follower has it, because the follower and the leader are a
   * majority. The entry is of this term, so the leader would count the same majority on the `ack`. Any later leader
   * needs the vote of one of the two, and both refuse a candidate that lacks the entry.
   * With `canCommit`, a follower promises to accept such a commit only if the configuration names its own incarnation.
   */
  #commitsAt({ member, canCommit }: Follower): boolean {
    const { options } = this.#context;
    const { members } = this.#leadership.document.configuration;
    // The option `voters` may require more than two copies of an entry.
    if (!canCommit || minimumOf(options) > 2) return false;
    return isQuorum(members, ({ id }) => id === options.id || id === member.id);
  }

  /** Updates the followers from the configuration. Returns the new ones. */
  #track(sent: Position): Follower[] {
    const { options, time } = this.#context;
    const others = this.#leadership.document.configuration.members.filter(
      ({ id }) => id !== options.id,
    );
    const before = new Map(this.#all);
    const added: Follower[] = [];
    this.#all.clear();
    for (const member of others) {
      const known = before.get(member.id);
      const follower =
        known?.member.incarnation === member.incarnation
          ? known
          : newFollower(member, sent, time.now);
      if (follower !== known) added.push(follower);
      follower.member = member;
      this.#all.set(member.id, follower);
    }
    return added;
  }

  #sendSnapshot(follower: Follower): void {
    const { now } = this.#context.time;
    const { document, application, send } = this.#leadership;
    if (now - follower.snapshotAt < SNAPSHOT_INTERVAL_MS) return;
    follower.snapshotAt = now;
    follower.sent = document.position;
    follower.commitIndex = -1;
    send([follower.member.id], { type: 'snapshot', snapshot: snapshotOf(document, application) });
  }

  /** Sends each chosen follower the entries that it lacks, or a heartbeat if it lacks none. */
  #append(commitIndex: number, isChosen: (follower: Follower, isQuiet: boolean) => boolean): void {
    const { position } = this.#leadership.document;
    const { isConfirmed } = this;
    const isQuiescent = this.#quiescence();
    const audiences: Audience[] = [];
    let oldest = position.index;
    for (const [id, follower] of this.#all) {
      const isQuiet = isQuiescent(follower);
      if (isChosen(follower, isQuiet)) {
        const silenceMs = this.#context.time.now - follower.heardAt;
        // A lease may be renewed only by a leader that still has its majority, and that hears the holder.
        const isLate = !isConfirmed || silenceMs > LATE_MS + (isQuiet ? QUIESCENT_MS : 0);
        const isOneWay = isQuiet && silenceMs < QUIESCENT_MS - EARLY_MS;
        const previous = follower.sent;
        const commits = previous !== position && this.#commitsAt(follower);
        follower.sent = position;
        follower.commitIndex = commits ? position.index : commitIndex;
        audienceOf(audiences, previous, isLate, isOneWay, follower.commitIndex).ids.push(id);
      }
      oldest = Math.min(oldest, follower.sent.index);
    }
    for (const audience of audiences) {
      const { previous, isLate, isOneWay, ids } = audience;
      const entry = this.#entrySince(previous);
      const body: GroupBody = {
        type: 'append',
        previous,
        index: position.index,
        commitIndex: audience.commitIndex,
        late: isLate ? ids : [],
        ...(entry && { entry }),
        ...(isOneWay && { isOneWay }),
      };
      this.#leadership.send(ids, body, !isLate);
    }
    this.#backlog = this.#since(oldest);
  }

  /**
   * Returns a test for whether a follower is quiescent. None is while the group can take more voters, or while a commit
   * needs more members than a majority of the voters: both need prompt answers from learners. Nor is a member that
   * holds a lease, which only heartbeats renew, or that awaits a commit.
   */
  #quiescence(): (follower: Follower) => boolean {
    const { document, application } = this.#leadership;
    const voters = document.configuration.members.filter(({ voter }) => voter).length;
    if (voters < MAX_VOTERS || minimumOf(this.#context.options) > majority(voters))
      return () => false;
    const leaseHolders = application.leaseHolders();
    const { now } = this.#context.time;
    return ({ canQuiesce, member, requestedAt }) =>
      canQuiesce && !member.voter && now - requestedAt > LATE_MS && !leaseHolders.has(member.id);
  }

  #since(index: number): Entry[] {
    const count = this.#leadership.document.position.index - index;
    return this.#backlog.slice(this.#backlog.length - count);
  }

  /** One entry with the effect of all since `previous`. */
  #entrySince(previous: Position): Entry | undefined {
    const entries = this.#since(previous.index);
    if (entries.length <= 1) return entries[0];
    const { configuration } = this.#leadership.document;
    return {
      payload: this.#leadership.application.combine(entries.map(({ payload }) => payload)),
      ...(entries.some((entry) => entry.configuration !== undefined) && { configuration }),
    };
  }
}

function newFollower(member: Member, sent: Position, now: number): Follower {
  const never = Number.NEGATIVE_INFINITY;
  return {
    member,
    matchIndex: -1,
    sent,
    commitIndex: -1,
    heardAt: now,
    requestedAt: never,
    snapshotAt: never,
    canQuiesce: false,
    canCommit: false,
  };
}

function audienceOf(
  all: Audience[],
  previous: Position,
  isLate: boolean,
  isOneWay: boolean,
  commitIndex: number,
): Audience {
  const known = all.find(
    (each) =>
      each.previous === previous &&
      each.isLate === isLate &&
      each.isOneWay === isOneWay &&
      each.commitIndex === commitIndex,
  );
  const audience = known ?? { previous, isLate, isOneWay, commitIndex, ids: [] };
  if (known === undefined) all.push(audience);
  return audience;
}
