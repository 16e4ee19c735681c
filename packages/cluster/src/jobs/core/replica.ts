import type { Census } from './census.ts';
import { type Context, TICK_MS } from './context.ts';
import {
  type Change,
  compare,
  type Document,
  isQuorum,
  type Member,
  type Roll,
  restore,
  STAGES,
  type Stage,
  snapshotOf,
} from './document.ts';
import { Leader } from './leader.ts';
import type { GroupBody, GroupMessage, MessageOf } from './messages.ts';
import { RunTable } from './run-table.ts';

/** A follower gives up on a leader that is silent for this long. */
const LEADER_TIMEOUT_MS = 1200;
/** The same for a member without a vote, which gets fewer heartbeats. */
const RESTING_TIMEOUT_MS = 4000;
/** A voter then waits a random time up to this before each campaign, so that voters rarely campaign together. */
const CAMPAIGN_SPREAD_MS = 300;
const CAMPAIGN_MS = 300;
const JOIN_INTERVAL_MS = 1000;

/** How a replica tells the rest of the core what has happened. */
export interface ReplicaListener {
  /** The document has reached a new version. */
  readonly onChange: (change: Change) => void;
  /** A snapshot has replaced the document. */
  readonly onRestore: (before: Document | undefined) => void;
  /** The leader vouches that it hears this process. */
  readonly onRenew: () => void;
  /** A message from the leader that is not about replication. */
  readonly onReply: (message: MessageOf<'refusal' | 'release'>) => void;
}

/** One process in Raft's protocol, with a document in place of the log: terms, elections and following a leader. */
export class Replica {
  readonly #context: Context;
  readonly #census: Census;
  readonly #listener: ReplicaListener;
  #life = 0;
  /** Empty until this process founds or joins a group. */
  #group = '';
  /** The stage of the group according to its leader's latest beacon. */
  #announced: Stage = 'forming';
  #term = 0;
  #votedFor: string | undefined;
  /** After a change of groups this is the old group's document, until the first snapshot. */
  #document: Document | undefined;
  /** Whether the group has committed this process's seat, and with it the document that it brought. */
  #isAdopted: boolean = false;
  /** Saves searching the roll for each message. */
  #seated: { readonly roll?: Roll | undefined; readonly seat?: Member | undefined } = {};
  #leader: Leader | undefined;
  #leaderId: string | undefined;
  #leaderHeardAt: number;
  #settled = -1;
  #campaign: { readonly isTrial: boolean; readonly votes: Map<string, number> } | undefined;
  #campaignAt: number = Number.POSITIVE_INFINITY;
  #joinedAt: number = Number.NEGATIVE_INFINITY;

  constructor(context: Context, census: Census, listener: ReplicaListener) {
    this.#context = context;
    this.#census = census;
    this.#listener = listener;
    this.#leaderHeardAt = context.time.now;
  }

  get life(): number {
    return this.#life;
  }

  get group(): string {
    return this.#group;
  }

  get term(): number {
    return this.#term;
  }

  get document(): Document | undefined {
    return this.#document;
  }

  /** Set while this process leads. */
  get leader(): Leader | undefined {
    return this.#leader;
  }

  get leaderId(): string | undefined {
    return this.#leaderId;
  }

  get leaderlessMs(): number {
    return this.#leaderId === undefined ? this.#context.time.now - this.#leaderHeardAt : 0;
  }

  get stage(): Stage {
    const rank = (stage: Stage): number => STAGES.indexOf(stage);
    const own = this.#own?.roll.stage ?? 'forming';
    return rank(own) > rank(this.#announced) ? own : this.#announced;
  }

  /** Records up to this version of the document are committed, and their runs may start. */
  get settled(): number {
    return this.#leader?.settled ?? this.#settled;
  }

  get campaignAt(): number {
    return this.#campaignAt;
  }

  /** Until then {@link tick} has nothing to do. */
  get restsUntil(): number {
    const isFollowing = this.#leaderId !== undefined && this.#leader === undefined;
    return isFollowing ? this.#leaderHeardAt + this.#timeoutMs - TICK_MS : 0;
  }

  /** This process's entry in the document of its group. */
  get seat(): Member | undefined {
    const roll = this.#own?.roll;
    if (roll !== this.#seated.roll) {
      const { id } = this.#context.options;
      this.#seated = { roll, seat: roll?.members.find((each) => each.id === id) };
    }
    const { seat } = this.#seated;
    return seat?.life === this.#life ? seat : undefined;
  }

  /** Starts a group with this process as its only voter. The records of the old document carry over. */
  found(group: string, roll: (life: number) => Roll): void {
    this.#enter(group);
    const { position = { term: 0, version: 0 }, table = new RunTable() } = this.#document ?? {};
    this.#document = { group, position, roll: roll(this.#life), table };
    this.#term = position.term + 1;
    this.#lead(this.#document);
  }

  /** Gives up the current group for good, and follows another. */
  defect(from: string, beacon: MessageOf<'beacon'>): void {
    this.#enter(beacon.group);
    this.receive(from, beacon);
  }

  /** Takes a message of this process's group. */
  receive(from: string, message: GroupMessage): void {
    if (message.term > this.#term) this.#enterTerm(message.term);
    if (message.term < this.#term) {
      // The answer carries our term, which ends a stale leader or candidate.
      if (message.type !== 'ack') this.send([from], { type: 'ack', version: -1 });
      return;
    }
    switch (message.type) {
      case 'beacon':
        this.#announced = message.stage;
        this.#follow(from);
        this.#askForSeat(from);
        return;
      case 'append':
        this.#follow(from);
        this.#append(from, message);
        return;
      case 'settled':
        this.#settle(message.version);
        return;
      case 'snapshot':
        this.#follow(from);
        this.#restore(from, message);
        return;
      case 'poll':
        this.#vote(from, message);
        return;
      case 'vote':
        if (this.#campaign?.isTrial === message.isTrial) this.#count(from, message.life);
        return;
      case 'handover':
        this.#stand(false);
        return;
      case 'refusal':
      case 'release':
        this.#listener.onReply(message);
        return;
      default:
        this.#leader?.receive(from, message);
    }
  }

  /** Gossip reports a process gone. If it leads, the election need not wait for the timeout. */
  suspect(id: string): void {
    if (id === this.#leaderId && this.#leader === undefined) this.#loseLeader();
  }

  tick(): void {
    const { now } = this.#context.time;
    if (this.#leader?.hasLostQuorum === true) this.#loseLeader();
    if (this.#leader !== undefined) {
      this.#leaderHeardAt = now;
      if (this.#leader.isConfirmed) this.#listener.onRenew();
      this.#leader.tick();
    } else if (this.#leaderId !== undefined && now - this.#leaderHeardAt > this.#timeoutMs) {
      this.#loseLeader();
    }
  }

  advance(): void {
    if (this.#context.time.now >= this.#campaignAt) this.#stand(true);
    this.#leader?.advance();
    if (this.settled >= 0 && this.seat !== undefined) this.#isAdopted = true;
  }

  send(to: readonly string[], body: GroupBody, isRoutine = false): void {
    const { options, emit } = this.#context;
    const message = { group: this.#group, term: this.#term, life: this.#life, ...body };
    const others = to.filter((id) => id !== options.id);
    if (others.length > 0) emit({ type: 'send', to: others, message, isRoutine });
    if (others.length < to.length) this.receive(options.id, message);
  }

  /** The document, if it belongs to the current group. */
  get #own(): Document | undefined {
    return this.#document?.group === this.#group ? this.#document : undefined;
  }

  get #canRest(): boolean {
    return this.seat?.voter === false;
  }

  get #timeoutMs(): number {
    return this.#canRest ? RESTING_TIMEOUT_MS : LEADER_TIMEOUT_MS;
  }

  #enter(group: string): void {
    this.#life += 1;
    this.#group = group;
    this.#announced = 'forming';
    this.#isAdopted = false;
    this.#joinedAt = Number.NEGATIVE_INFINITY;
    this.#enterTerm(0);
  }

  #enterTerm(term: number): void {
    this.#term = term;
    this.#votedFor = undefined;
    this.#loseLeader();
    // Whoever began the term is campaigning or leading.
    this.#campaignAt += CAMPAIGN_MS;
  }

  #loseLeader(): void {
    const { time, options } = this.#context;
    this.#leader = undefined;
    this.#leaderId = undefined;
    this.#settled = -1;
    this.#campaign = undefined;
    this.#campaignAt = time.now + options.random.float() * CAMPAIGN_SPREAD_MS;
  }

  #follow(id: string): void {
    this.#leaderId = id;
    this.#leaderHeardAt = this.#context.time.now;
    this.#campaign = undefined;
    this.#campaignAt = Number.POSITIVE_INFINITY;
  }

  #askForSeat(leader: string): void {
    const { time, options } = this.#context;
    if (time.now - this.#joinedAt < JOIN_INTERVAL_MS) return;
    this.#joinedAt = time.now;
    const past = this.#isAdopted ? undefined : this.#document;
    this.send([leader], {
      type: 'join',
      address: options.address,
      ...(past && { past: snapshotOf(past) }),
    });
  }

  #append(from: string, message: MessageOf<'append'>): void {
    const { base, version, change, settled, late, isOneWay = false } = message;
    const document = this.#own;
    if (document === undefined || compare(document.position, base) !== 0) {
      this.send([from], { type: 'ack', version: -1 });
      if (this.seat === undefined) this.#askForSeat(from);
      return;
    }
    if (change !== undefined) {
      document.table.apply(change);
      document.roll = change.roll ?? document.roll;
      document.position = { term: this.#term, version };
      this.#listener.onChange(change);
    }
    this.#settled = settled;
    const isHeard = !late.includes(this.#context.options.id);
    if (isHeard) this.#listener.onRenew();
    const ack = { type: 'ack', version, ...(this.#canRest && { canRest: true }) } as const;
    if (!isOneWay) this.send([from], ack, isHeard);
    if (this.seat === undefined) this.#askForSeat(from);
  }

  /** After a gap it says nothing about the records here. */
  #settle(version: number): void {
    const position = this.#own?.position;
    if (position?.term === this.#term && position.version >= version) this.#settled = version;
  }

  #restore(from: string, { snapshot }: MessageOf<'snapshot'>): void {
    const before = this.#document;
    // A delayed snapshot must not take back a version that this process has acknowledged.
    if (this.#own !== undefined && compare(snapshot, this.#own.position) < 0) return;
    this.#document = restore(this.#group, snapshot);
    this.#listener.onRestore(before);
    this.send([from], { type: 'ack', version: snapshot.version });
  }

  #vote(from: string, { isTrial, position }: MessageOf<'poll'>): void {
    const document = this.#own;
    if (document !== undefined && compare(position, document.position) < 0) return;
    if (isTrial) {
      if (this.#leaderId !== undefined) return;
    } else {
      if (this.#votedFor !== undefined && this.#votedFor !== from) return;
      this.#votedFor = from;
    }
    this.send([from], { type: 'vote', isTrial });
  }

  #stand(isTrial: boolean): void {
    const { time, options } = this.#context;
    const document = this.#own;
    this.#campaignAt = Number.POSITIVE_INFINITY;
    if (document === undefined || this.seat?.voter !== true) return;
    if (!isTrial) {
      this.#enterTerm(this.#term + 1);
      this.#votedFor = options.id;
    }
    this.#campaign = { isTrial, votes: new Map() };
    this.#campaignAt = time.now + CAMPAIGN_MS + options.random.float() * CAMPAIGN_SPREAD_MS;
    const voters = document.roll.members.filter(({ id, voter }) => voter && id !== options.id);
    const poll = { type: 'poll', isTrial, position: document.position } as const;
    this.send(
      voters.map(({ id }) => id),
      poll,
    );
    this.#count(options.id, this.#life);
  }

  #count(from: string, life: number): void {
    const document = this.#own;
    if (document === undefined || this.#campaign === undefined) return;
    const { isTrial, votes } = this.#campaign;
    votes.set(from, life);
    if (!isQuorum(document.roll.members, (voter) => votes.get(voter.id) === voter.life)) return;
    if (isTrial) this.#stand(false);
    else this.#lead(document);
  }

  #lead(document: Document): void {
    this.#follow(this.#context.options.id);
    this.#leader = new Leader(this.#context, this.#census, {
      document,
      term: this.#term,
      send: (to, body, isRoutine) => this.send(to, body, isRoutine),
      onChange: this.#listener.onChange,
    });
    this.#leader.beacon(this.#census.peers.map(({ id }) => id));
  }
}
