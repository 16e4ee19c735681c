import type { Context } from './context.ts';
import {
  type Change,
  type Document,
  isQuorum,
  type Member,
  majority,
  type Position,
  snapshotOf,
} from './document.ts';
import type { GroupBody, MessageOf } from './messages.ts';
import { isActive } from './run.ts';
import { MAX_VOTERS, minimumOf } from './seating.ts';

/** A member that has not answered for this long is late: its lease is not renewed and it is not relied on. */
export const LATE_MS = 1000;
/** A resting member gets a heartbeat after this silence. Shortly before, a change serves as one. */
const REST_MS = 2000;
const EARLY_MS = 500;
const SNAPSHOT_INTERVAL_MS = 2000;

/** What a leader needs of its replica. */
export interface Office {
  readonly document: Document;
  readonly term: number;
  readonly send: (to: readonly string[], body: GroupBody, isRoutine?: boolean) => void;
  /** The document has reached a new version. */
  readonly onChange: (change: Change) => void;
}

interface Follower {
  member: Member;
  /** The version that it has acknowledged in this term, or -1. */
  version: number;
  /** The last version that it was sent. */
  sent: Position;
  /** The last version that it was told has settled. */
  settled: number;
  heardAt: number;
  requestedAt: number;
  snapshotAt: number;
  canRest: boolean;
}

/** Followers that get the same append. */
interface Audience {
  readonly base: Position;
  readonly isLate: boolean;
  readonly isOneWay: boolean;
  readonly ids: string[];
}

/**
 * What a leader knows about the other members, and what it sends them.
 *
 * Most members of a large group neither vote nor run a job, and nothing waits for their answers. They *rest*: they get
 * several versions in one message after the commit, and answer every two seconds.
 */
export class Followers {
  readonly #context: Context;
  readonly #office: Office;
  readonly #all = new Map<string, Follower>();
  /** The changes that some follower was not sent yet. The last one leads to the current version. */
  #backlog: Change[] = [];

  constructor(context: Context, office: Office) {
    this.#context = context;
    this.#office = office;
    this.#seat(office.document.position);
  }

  /** Whether a majority has answered just now, so that no other leader can be ending leases. */
  get isConfirmed(): boolean {
    const { members } = this.#office.document.roll;
    return isQuorum(members, (member) => this.silenceMs(member) <= LATE_MS);
  }

  /** 0 for the leader. */
  silenceMs({ id }: Member): number {
    const { now } = this.#context.time;
    return now - (this.#all.get(id)?.heardAt ?? now);
  }

  versionOf({ id }: Member): number {
    return this.#all.get(id)?.version ?? this.#office.document.position.version;
  }

  /** Takes a message as a sign of life. False if its sender is no follower, or was one in another life. */
  hear(id: string, life: number, isRequest: boolean): boolean {
    const follower = this.#all.get(id);
    if (follower?.member.life !== life) return false;
    follower.heardAt = this.#context.time.now;
    if (isRequest) follower.requestedAt = follower.heardAt;
    return true;
  }

  /** True if the follower holds a version of this term for the first time. */
  acknowledge(id: string, { version, canRest = false }: MessageOf<'ack'>): boolean {
    const follower = this.#all.get(id);
    if (follower === undefined) return false;
    const isFirst = follower.version < 0 && version >= 0;
    follower.version = Math.max(follower.version, version);
    follower.canRest = canRest;
    if (version < 0) this.#sendSnapshot(follower);
    return isFirst;
  }

  /** Replicates the change that has led to the current version. */
  publish(change: Change, settled: number): void {
    const { position } = this.#office.document;
    this.#backlog.push(change);
    for (const follower of change.roll ? this.#seat(position) : []) this.#sendSnapshot(follower);
    this.#append(settled, (follower, isResting) => !isResting && follower.sent !== position);
  }

  heartbeat(settled: number): void {
    this.#append(settled, ({ member }, isResting) => {
      return !isResting || this.silenceMs(member) >= REST_MS;
    });
  }

  /** Brings resting followers up to the current version. */
  catchUp(settled: number): void {
    const { position } = this.#office.document;
    if (this.#backlog.length > 0) this.#append(settled, ({ sent }) => sent !== position);
  }

  /** Tells the followers that do not know yet that the version `awaited` has settled. */
  announce(settled: number, awaited: number): void {
    const ids: string[] = [];
    for (const [id, follower] of this.#all) {
      if (follower.settled >= awaited || follower.sent.version < settled) continue;
      follower.settled = settled;
      ids.push(id);
    }
    this.#office.send(ids, { type: 'settled', version: settled }, true);
  }

  /** Follows the roll. Returns the new followers. */
  #seat(sent: Position): Follower[] {
    const { options, time } = this.#context;
    const others = this.#office.document.roll.members.filter(({ id }) => id !== options.id);
    const before = new Map(this.#all);
    const added: Follower[] = [];
    this.#all.clear();
    for (const member of others) {
      const known = before.get(member.id);
      const follower =
        known?.member.life === member.life ? known : newFollower(member, sent, time.now);
      if (follower !== known) added.push(follower);
      follower.member = member;
      this.#all.set(member.id, follower);
    }
    return added;
  }

  #sendSnapshot(follower: Follower): void {
    const { now } = this.#context.time;
    const { document, send } = this.#office;
    if (now - follower.snapshotAt < SNAPSHOT_INTERVAL_MS) return;
    follower.snapshotAt = now;
    follower.sent = document.position;
    follower.settled = -1;
    send([follower.member.id], { type: 'snapshot', snapshot: snapshotOf(document) });
  }

  /** Sends the chosen followers what they lack, which may be nothing. */
  #append(settled: number, isChosen: (follower: Follower, isResting: boolean) => boolean): void {
    const { position } = this.#office.document;
    const { isConfirmed } = this;
    const rests = this.#whoRests();
    const audiences: Audience[] = [];
    let oldest = position.version;
    for (const [id, follower] of this.#all) {
      const isResting = rests(follower);
      if (isChosen(follower, isResting)) {
        const silenceMs = this.#context.time.now - follower.heardAt;
        const isLate = !isConfirmed || silenceMs > LATE_MS + (isResting ? REST_MS : 0);
        const isOneWay = isResting && silenceMs < REST_MS - EARLY_MS;
        audienceOf(audiences, follower.sent, isLate, isOneWay).ids.push(id);
        follower.sent = position;
        follower.settled = settled;
      }
      oldest = Math.min(oldest, follower.sent.version);
    }
    for (const { base, isLate, isOneWay, ids } of audiences) {
      const change = this.#changeSince(base);
      const body: GroupBody = {
        type: 'append',
        base,
        version: position.version,
        settled,
        late: isLate ? ids : [],
        ...(change && { change }),
        ...(isOneWay && { isOneWay }),
      };
      this.#office.send(ids, body, !isLate);
    }
    this.#backlog = this.#since(oldest);
  }

  /** Nobody rests while a seat among the voters is free, or while grants need more members than a commit does. */
  #whoRests(): (follower: Follower) => boolean {
    const { roll, table } = this.#office.document;
    const voters = roll.members.filter(({ voter }) => voter).length;
    if (voters < MAX_VOTERS || minimumOf(this.#context) > majority(voters)) return () => false;
    const runners = new Set([...table.open].filter(isActive).map(({ runner }) => runner));
    const { now } = this.#context.time;
    return ({ canRest, member, requestedAt }) =>
      canRest && !member.voter && now - requestedAt > LATE_MS && !runners.has(member.id);
  }

  #since(version: number): Change[] {
    const count = this.#office.document.position.version - version;
    return this.#backlog.slice(this.#backlog.length - count);
  }

  /** One change with the effect of all since `base`. */
  #changeSince(base: Position): Change | undefined {
    const changes = this.#since(base.version);
    if (changes.length <= 1) return changes[0];
    const { roll, table } = this.#office.document;
    return {
      runs: changes.flatMap(({ runs }) => runs).filter((run) => table.get(run) === run),
      pruned: changes.flatMap(({ pruned }) => pruned),
      floor: table.floor,
      ...(changes.some((change) => change.roll !== undefined) && { roll }),
    };
  }
}

function newFollower(member: Member, sent: Position, now: number): Follower {
  const never = Number.NEGATIVE_INFINITY;
  return {
    member,
    version: -1,
    sent,
    settled: -1,
    heardAt: now,
    requestedAt: never,
    snapshotAt: never,
    canRest: false,
  };
}

function audienceOf(all: Audience[], base: Position, isLate: boolean, isOneWay: boolean): Audience {
  const known = all.find(
    (each) => each.base === base && each.isLate === isLate && each.isOneWay === isOneWay,
  );
  const audience = known ?? { base, isLate, isOneWay, ids: [] };
  if (known === undefined) all.push(audience);
  return audience;
}
