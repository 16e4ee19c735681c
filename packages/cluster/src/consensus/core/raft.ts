import { type Configuration, isQuorum, type Member, STAGES, type Stage } from './configuration.ts';
import { type Context, TICK_MS } from './context.ts';
import { type Application, compare, type Document, moveTo, snapshotOf } from './document.ts';
import { Leader } from './leader.ts';
import type { GroupBody, GroupMessage, MessageOf } from './messages.ts';
import type { PeerTable } from './peer-table.ts';

/** Three heartbeats: a shorter silence would depose a leader that is only busy. */
const ELECTION_TIMEOUT_MS = 1200;
/** How long a learner waits for the leader: twice the interval of a quiescent member's heartbeats. */
const LEARNER_TIMEOUT_MS = 4000;
/** After its timeout a voter waits a random time up to this before its first campaign, so that voters rarely campaign together. */
const CAMPAIGN_SPREAD_MS = 300;
/** How long a campaign gets for its votes. Another one before that would raise the term and void them. */
const CAMPAIGN_MS = 300;
/**
 * `CAMPAIGN_MS` for busy voters. Their round trip takes up to four event-loop turns, and each turn counts as 200 ms of
 * `Time.now`.
 */
const BUSY_CAMPAIGN_MS = 1200;
/** A request to join can carry a whole snapshot, so it is not repeated for each heartbeat. */
const JOIN_INTERVAL_MS = 1000;

/**
 * One Raft server: terms, elections and following a leader. In place of a log, it keeps a `Document`, the result of all
 * entries.
 */
export class Raft {
  readonly #context: Context;
  readonly #peers: PeerTable;
  readonly #application: Application;
  #incarnation = 0;
  /** Empty until this process founds or joins a group. */
  #group = '';
  /** The stage of the group according to its leader's latest beacon. */
  #announced: Stage = 'forming';
  #term = 0;
  #votedFor: string | undefined;
  /** After a change of groups this is the old group's document, until the first snapshot. */
  #document: Document | undefined;
  /** Whether the group has committed the entry that adds this process, and with it the state that it brought. */
  #isAdmitted: boolean = false;
  /** The index of the entry or snapshot that brought the configuration. */
  #configuredAt = 0;
  /** Caches {@link member}, which is read for each message. */
  #cached: {
    readonly configuration?: Configuration | undefined;
    readonly member?: Member | undefined;
  } = {};
  #isReleased: boolean = false;
  #leader: Leader | undefined;
  #leaderId: string | undefined;
  #leaderHeardAt: number;
  #commitIndex = -1;
  #campaign: { readonly isPreVote: boolean; readonly votes: Map<string, number> } | undefined;
  #campaignAt: number = Number.POSITIVE_INFINITY;
  #joinedAt: number = Number.NEGATIVE_INFINITY;

  constructor(context: Context, peers: PeerTable, application: Application) {
    this.#context = context;
    this.#peers = peers;
    this.#application = application;
    this.#leaderHeardAt = context.time.now;
  }

  get incarnation(): number {
    return this.#incarnation;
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
    const own = this.#own?.configuration.stage ?? 'forming';
    return rank(own) > rank(this.#announced) ? own : this.#announced;
  }

  /** -1 until the leader has said what is committed. */
  get commitIndex(): number {
    return this.#leader?.commitIndex ?? this.#commitIndex;
  }

  /** Whether a majority holds the removal that this process asked for. */
  get isReleased(): boolean {
    return this.#isReleased;
  }

  /** When {@link advance} has something to do without input. */
  get dueAt(): number {
    return this.#leader?.hedgeAt ?? this.#campaignAt;
  }

  /** Until then {@link tick} has nothing to do. It is a tick early, so that ticks have resumed when the timeout ends. */
  get idleUntil(): number {
    const isFollowing = this.#leaderId !== undefined && this.#leader === undefined;
    return isFollowing ? this.#leaderHeardAt + this.#timeoutMs - TICK_MS : 0;
  }

  /** This process in the configuration of its group. */
  get member(): Member | undefined {
    const configuration = this.#own?.configuration;
    if (configuration !== this.#cached.configuration) {
      const { id } = this.#context.options;
      this.#cached = {
        configuration,
        member: configuration?.members.find((each) => each.id === id),
      };
    }
    const { member } = this.#cached;
    // An earlier incarnation counts as another server, because this process has forgotten that incarnation's vote.
    return member?.incarnation === this.#incarnation ? member : undefined;
  }

  /** Starts a group with this process as its only voter. The application's state carries over. */
  found(group: string, configuration: (incarnation: number) => Configuration): void {
    this.#enter(group);
    const position = this.#document?.position ?? { term: 0, index: 0 };
    this.#document = { group, position, configuration: configuration(this.#incarnation) };
    this.#term = position.term + 1;
    this.#lead(this.#document);
  }

  /** Gives up the current group for good, and follows another. */
  switchTo(from: string, beacon: MessageOf<'beacon'>): void {
    this.#enter(beacon.group);
    this.receive(from, beacon);
  }

  /** Takes a message of this process's group. */
  receive(from: string, message: GroupMessage): void {
    if (message.term > this.#term) this.#enterTerm(message.term);
    if (message.term < this.#term) {
      // A deposed leader must not change the state. Our answer carries our term, which makes a stale leader or
      // candidate step down. An `ack` is not answered, or two servers would answer each other forever.
      if (message.type !== 'ack') this.send([from], { type: 'ack', index: -1 });
      return;
    }
    switch (message.type) {
      case 'beacon':
        this.#announced = message.stage;
        this.#follow(from);
        this.#askToJoin(from);
        return;
      case 'append':
        this.#follow(from);
        this.#append(from, message);
        return;
      case 'commit':
        this.#commit(message.index);
        return;
      case 'snapshot':
        this.#follow(from);
        this.#restore(from, message);
        return;
      case 'requestVote':
        this.#vote(from, message);
        return;
      case 'vote':
        // A pre-vote binds nobody. Counting it as a vote could elect two leaders in one term.
        if (this.#campaign?.isPreVote === message.isPreVote) this.#count(from, message.incarnation);
        return;
      case 'timeoutNow':
        this.#startElection(false);
        return;
      case 'reply':
        this.#application.onReply(message.payload);
        return;
      case 'release':
        this.#isReleased = true;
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
    // A leader that is cut off would keep its followers from voting, and from founding a group.
    if (this.#leader?.hasLostQuorum === true) this.#loseLeader();
    if (this.#leader !== undefined) {
      this.#leaderHeardAt = now;
      // Without a majority behind it, a newer leader may already be ending this process's leases.
      if (this.#leader.isConfirmed) this.#application.onHeard();
      this.#leader.tick();
    } else if (this.#leaderId !== undefined && now - this.#leaderHeardAt > this.#timeoutMs) {
      this.#loseLeader();
    }
  }

  advance(): void {
    if (this.#context.time.now >= this.#campaignAt) this.#startElection(true);
    this.#leader?.advance();
    const own = this.#own;
    if (own?.replaced && this.commitIndex >= own.replaced.index) own.replaced = undefined;
    if (this.commitIndex >= this.#configuredAt && this.member !== undefined)
      this.#isAdmitted = true;
  }

  send(to: readonly string[], body: GroupBody, isRoutine = false): void {
    const { options, emit } = this.#context;
    const message = {
      group: this.#group,
      term: this.#term,
      incarnation: this.#incarnation,
      ...body,
    };
    const others = to.filter((id) => id !== options.id);
    if (others.length > 0) emit({ type: 'send', to: others, message, isRoutine });
    if (others.length < to.length) this.receive(options.id, message);
  }

  /** The document, if it belongs to the current group. */
  get #own(): Document | undefined {
    return this.#document?.group === this.#group ? this.#document : undefined;
  }

  get #isLearner(): boolean {
    return this.member?.voter === false;
  }

  get #timeoutMs(): number {
    return this.#isLearner ? LEARNER_TIMEOUT_MS : ELECTION_TIMEOUT_MS;
  }

  get #campaignMs(): number {
    const { isBusy } = this.#context.options;
    const { peers } = this.#peers;
    const busy = peers.filter(({ id }) => isBusy?.(id)).length;
    return 2 * busy > peers.length ? BUSY_CAMPAIGN_MS : CAMPAIGN_MS;
  }

  #enter(group: string): void {
    // Entering a group clears the vote. Without a new incarnation, this process could return to its old group and vote
    // twice in a term.
    this.#incarnation += 1;
    this.#group = group;
    this.#announced = 'forming';
    this.#isAdmitted = false;
    this.#configuredAt = 0;
    this.#joinedAt = Number.NEGATIVE_INFINITY;
    this.#enterTerm(0);
  }

  #enterTerm(term: number): void {
    this.#term = term;
    this.#votedFor = undefined;
    this.#loseLeader();
    // Whoever began the term is campaigning or leading. A campaign of our own would void its votes before they arrive.
    this.#campaignAt += this.#campaignMs;
  }

  #loseLeader(): void {
    const { time, options } = this.#context;
    this.#leader = undefined;
    this.#leaderId = undefined;
    this.#commitIndex = -1;
    this.#campaign = undefined;
    this.#campaignAt = time.now + options.random.float() * CAMPAIGN_SPREAD_MS;
  }

  #follow(id: string): void {
    this.#leaderId = id;
    this.#leaderHeardAt = this.#context.time.now;
    this.#campaign = undefined;
    this.#campaignAt = Number.POSITIVE_INFINITY;
  }

  #askToJoin(leader: string): void {
    const { time, options } = this.#context;
    if (time.now - this.#joinedAt < JOIN_INTERVAL_MS) return;
    this.#joinedAt = time.now;
    // Until the group has committed the state that this process brings, a change of leaders could lose it.
    const past = this.#isAdmitted ? undefined : this.#document;
    this.send([leader], {
      type: 'join',
      address: options.address,
      ...(past && { past: snapshotOf(past, this.#application) }),
    });
  }

  #append(from: string, message: MessageOf<'append'>): void {
    const { previous, index, entry, commitIndex, late, isOneWay = false } = message;
    const document = this.#own;
    // Log matching: after a gap, or on top of an entry that was never committed, the state would differ from the leader's.
    // The index -1 asks for a snapshot.
    if (document === undefined || compare(document.position, previous) !== 0) {
      this.send([from], { type: 'ack', index: -1 });
      if (this.member === undefined) this.#askToJoin(from);
      return;
    }
    if (entry !== undefined) {
      if (entry.configuration !== undefined) this.#configuredAt = index;
      moveTo(document, { term: this.#term, index }, entry);
      this.#application.apply(entry.payload);
    }
    // If the message has an entry, its commit index may rely on this process's copy. That copy counts in no majority if
    // the configuration names an earlier incarnation, so the application would act on an entry that a later leader can
    // lack.
    if (entry === undefined || this.member !== undefined)
      this.#commitIndex = Math.max(this.#commitIndex, commitIndex);
    // The leader ends the leases of a member that it has not heard, so that member must not renew them.
    const isHeard = !late.includes(this.#context.options.id);
    if (isHeard) this.#application.onHeard();
    const ack = {
      type: 'ack',
      index,
      ...(this.#isLearner && { canQuiesce: true }),
      ...(entry !== undefined && commitIndex < index && { canCommit: true }),
    } as const;
    if (!isOneWay) this.send([from], ack, isHeard);
    if (this.member === undefined) this.#askToJoin(from);
  }

  /** Ignores a commit index that is beyond our last entry or from another term: the application would act on other entries. */
  #commit(index: number): void {
    const position = this.#own?.position;
    if (position?.term === this.#term && position.index >= index) this.#commitIndex = index;
  }

  #restore(from: string, { snapshot }: MessageOf<'snapshot'>): void {
    // A delayed snapshot must not take back an entry that this process has acknowledged.
    if (this.#own !== undefined && compare(snapshot, this.#own.position) < 0) return;
    const { term, index, configuration, payload } = snapshot;
    this.#document = { group: this.#group, position: { term, index }, configuration };
    this.#configuredAt = index;
    this.#application.restore(payload);
    this.send([from], { type: 'ack', index });
  }

  #vote(from: string, { isPreVote, position }: MessageOf<'requestVote'>): void {
    const document = this.#own;
    // The election restriction: a candidate that lacks a committed entry would erase it, and grant its run or lock again.
    if (document !== undefined && compare(position, document.position) < 0) return;
    if (isPreVote) {
      // Otherwise a server that only cannot hear the leader would depose it again and again.
      if (this.#leaderId !== undefined) return;
      // Two candidates that grant each other's pre-vote would split the vote, which among busy voters takes many seconds.
      if (this.#campaign?.isPreVote && from < this.#context.options.id) this.#campaign = undefined;
    } else {
      // With two votes in a term, two candidates could both have a majority.
      if (this.#votedFor !== undefined && this.#votedFor !== from) return;
      this.#votedFor = from;
    }
    this.send([from], { type: 'vote', isPreVote });
  }

  #startElection(isPreVote: boolean): void {
    const { time, options } = this.#context;
    const document = this.#own;
    this.#campaignAt = Number.POSITIVE_INFINITY;
    // A learner counts in no majority, and a process without the group's document does not know who the voters are.
    if (document === undefined || this.member?.voter !== true) return;
    if (!isPreVote) {
      this.#enterTerm(this.#term + 1);
      this.#votedFor = options.id;
    }
    this.#campaign = { isPreVote, votes: new Map() };
    this.#campaignAt = time.now + this.#campaignMs * (1 + options.random.float());
    const voters = document.configuration.members.filter(
      ({ id, voter }) => voter && id !== options.id,
    );
    const request = { type: 'requestVote', isPreVote, position: document.position } as const;
    this.send(
      voters.map(({ id }) => id),
      request,
    );
    this.#count(options.id, this.#incarnation);
  }

  #count(from: string, incarnation: number): void {
    const document = this.#own;
    if (document === undefined || this.#campaign === undefined) return;
    const { isPreVote, votes } = this.#campaign;
    votes.set(from, incarnation);
    // Only the configured incarnation's vote counts. A later one has forgotten whether it has already voted for another
    // candidate.
    if (
      !isQuorum(
        document.configuration.members,
        (voter) => votes.get(voter.id) === voter.incarnation,
      )
    )
      return;
    if (isPreVote) this.#startElection(false);
    else this.#lead(document);
  }

  #lead(document: Document): void {
    this.#follow(this.#context.options.id);
    this.#leader = new Leader(this.#context, this.#peers, {
      document,
      term: this.#term,
      send: (to, body, isRoutine) => this.send(to, body, isRoutine),
      application: this.#application,
    });
    this.#leader.beacon(this.#peers.peers.map(({ id }) => id));
  }
}
