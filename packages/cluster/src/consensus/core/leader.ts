import { type Configuration, isQuorum, type Member, minimumOf } from './configuration.ts';
import type { Context } from './context.ts';
import { type Entry, moveTo, type Proposer } from './document.ts';
import { Followers, LATE_MS, type Leadership } from './followers.ts';
import type { GroupMessage, MessageOf } from './messages.ts';
import type { PeerTable } from './peer-table.ts';
import { type Joiner, mayRemoveUnreachable, reconfigure } from './reconfiguration.ts';

/**
 * CheckQuorum: a leader that has not heard a majority for this long steps down. It has stopped renewing leases long before,
 * so it can afford to wait for followers that are only slow.
 */
const STEP_DOWN_MS = 3000;
/**
 * A member that is silent for this long, and not just busy, is removed, or lost voters would add up until no majority is left. It may still be
 * running, so it keeps its leases until they end.
 */
const REMOVE_MS = 5000;
/** A new group waits this long for live peers to join. They may bring the record of a run that it would otherwise grant again. */
const GATHER_MS = 2000;
/**
 * How long a proven group waits before it corrects a `provenFrom` that lies in the future. By then, the group has
 * refused the older claims of all reachable members. A process that was cut off can repeat such a claim for longer, but
 * the wait must be short, because `atMostOnce` runs are lost during it.
 */
const OLD_REQUEST_LIFE_MS = 45_000;
/**
 * A leader that transfers its leadership writes nothing for this long, because its successor would lose the election if
 * it lacked an entry.
 */
const TRANSFER_MS = 1000;
/**
 * An entry that was sent only to a majority is sent to all followers if it is uncommitted after this time. Otherwise
 * one slow voter would stall it.
 */
const HEDGE_MS = 5;

/**
 * Writes the entries of one term. Requests wait while an entry is in flight, and the next entry takes them all. So a change
 * of voters always follows an entry of this term that a majority holds. Otherwise it could compete with an earlier leader's
 * uncommitted change, and the two configurations could have majorities that do not overlap.
 */
export class Leader {
  readonly #context: Context;
  readonly #peers: PeerTable;
  readonly #leadership: Leadership;
  readonly #proposer: Proposer;
  readonly #since: number;
  readonly #followers: Followers;
  readonly #joiners = new Map<string, Joiner>();
  readonly #leavers = new Set<string>();
  /** The latest entry that a majority of the voters holds. With the option `voters`, a commit can need more members. */
  #majorityIndex = -1;
  #commitIndex = -1;
  /** The commit index that the members were last told. */
  #announcedIndex = -1;
  /**
   * The latest entry for which a member may be waiting. The commit of other entries is announced with the next
   * heartbeat.
   */
  #awaitedIndex = 0;
  /** Whether members and leases have to be checked in the next entry. */
  #needsReview: boolean = true;
  #hedgeAt: number | undefined;
  #transfersUntil = 0;
  /** The group has been proven since this time, or longer. */
  #provenAt: number;

  constructor(context: Context, peers: PeerTable, leadership: Leadership) {
    const { application, send } = leadership;
    this.#context = context;
    this.#peers = peers;
    this.#leadership = leadership;
    this.#proposer = application.lead((to, payload) => send([to], { type: 'reply', payload }));
    this.#since = context.time.now;
    this.#provenAt = context.time.now;
    this.#followers = new Followers(context, leadership);
    // The no-op entry: what an earlier leader wrote counts as committed only once an entry of this term is.
    this.#append({ payload: application.combine([]) }, true);
  }

  get commitIndex(): number {
    return this.#commitIndex;
  }

  /** Set while the latest entry is not committed, and was sent only to a majority. */
  get hedgeAt(): number | undefined {
    return this.#hedgeAt;
  }

  get isConfirmed(): boolean {
    return this.#followers.isConfirmed;
  }

  get hasLostQuorum(): boolean {
    return !isQuorum(this.#members, (member) => this.#followers.silenceMs(member) <= STEP_DOWN_MS);
  }

  /** Whether nobody is left to transfer leadership to. */
  get isLast(): boolean {
    return this.#members.length === 1 && this.#peers.peers.length === 0;
  }

  /** Takes a message of this term. The leader's own requests come the same way. */
  receive(from: string, message: GroupMessage): void {
    this.#proposer.hear(from);
    const isMember =
      from === this.#context.options.id ||
      this.#followers.hear(from, message.incarnation, message.type === 'request');
    switch (message.type) {
      case 'ack':
        // Ignore a request for a snapshot from a member that gossip does not list. The snapshot would be dropped, and
        // the rate limit would delay the next one beyond the member's lease.
        if (message.index < 0 && !this.#peers.peers.some(({ id }) => id === from)) return;
        if (isMember && this.#followers.acknowledge(from, message)) this.review();
        return;
      case 'join':
        if (!isMember) this.#addJoiner(from, message);
        return;
      case 'request':
        this.#proposer.receive(from, message.payload, isMember);
        return;
      case 'leave':
        this.#leavers.add(from);
        this.#joiners.delete(from);
        this.review();
        return;
      default:
    }
  }

  /** Makes the next entry check the members and their leases. */
  review(): void {
    this.#needsReview = true;
  }

  tick(): void {
    this.#proposer.hear(this.#context.options.id);
    this.review();
    this.#followers.heartbeat(this.#commitIndex);
    this.beacon(this.#peers.peers.map(({ id }) => id));
  }

  /** Announces this group to those of the processes that are not its members. */
  beacon(ids: readonly string[]): void {
    const { stage, parent, members } = this.#leadership.document.configuration;
    const memberIds = new Set(members.map(({ id }) => id));
    const nonMembers = ids.filter((id) => !memberIds.has(id));
    this.#leadership.send(nonMembers, { type: 'beacon', stage, parent });
  }

  /** Commits entries and writes new ones, until the leader has to wait for followers or requests. */
  advance(): void {
    while (this.#commit() && !this.#transferLeadership()) {
      this.#release();
      if (!this.#write()) break;
    }
    if (this.#hedgeAt !== undefined && this.#context.time.now >= this.#hedgeAt) {
      this.#hedgeAt = undefined;
      this.#followers.catchUp(this.#commitIndex);
    }
    const awaited = Math.min(this.#commitIndex, this.#awaitedIndex);
    if (this.#announcedIndex >= awaited) return;
    this.#announcedIndex = this.#commitIndex;
    this.#followers.announce(this.#commitIndex, awaited);
  }

  get #members(): readonly Member[] {
    return this.#leadership.document.configuration.members;
  }

  #isResponsive(member: Member): boolean {
    return this.#followers.silenceMs(member) <= LATE_MS && !this.#peers.isProbablyDead(member.id);
  }

  #addJoiner(id: string, { incarnation, address, past }: MessageOf<'join'>): void {
    const isStale = this.#members.some((each) => each.id === id && each.incarnation > incarnation);
    // A delayed request must not bring back an incarnation that has been replaced, or a process that has ended.
    if (isStale || this.#peers.isDead(id)) return;
    this.#joiners.set(id, { peer: { id, incarnation, address, listed: false }, past });
    this.review();
  }

  /** Advances the commit index. Returns whether a majority holds the latest entry, so that another may follow. */
  #commit(): boolean {
    const { index } = this.#leadership.document.position;
    if (this.#commitIndex === index) return true;
    // Each later majority includes one of these voters, so no leader can be elected without this entry.
    if (isQuorum(this.#members, (voter) => this.#followers.matchIndexOf(voter) === index)) {
      this.#majorityIndex = index;
    }
    if (this.#majorityIndex === this.#commitIndex) return false;
    // The voters shrink with the group, down to one. Without this minimum, a side that has removed the other could commit.
    const held = this.#members
      .map((member) => this.#followers.matchIndexOf(member))
      .sort((a, b) => b - a);
    const heldByMinimum = held[minimumOf(this.#context.options) - 1] ?? -1;
    this.#commitIndex = Math.max(this.#commitIndex, Math.min(this.#majorityIndex, heldByMinimum));
    // A thrifty entry has already reached all members that wait for it. Any other awaited entry now goes to the
    // quiescent members, with its commit.
    if (this.#hedgeAt !== undefined) this.#hedgeAt = undefined;
    else if (this.#commitIndex === this.#awaitedIndex) this.#followers.catchUp(this.#commitIndex);
    return this.#majorityIndex === index;
  }

  /** A leader that leaves asks a voter to campaign, and writes nothing while it does. */
  #transferLeadership(): boolean {
    const { time, options } = this.#context;
    if (time.now < this.#transfersUntil) return true;
    if (!this.#leavers.has(options.id)) return false;
    // A voter that lacks the latest entry would lose the election, and one that leaves too would only hand over again.
    const successor = this.#members.find(
      (member) =>
        member.voter &&
        !this.#leavers.has(member.id) &&
        this.#isResponsive(member) &&
        this.#followers.matchIndexOf(member) === this.#majorityIndex,
    );
    if (successor === undefined) return false;
    this.#leadership.send([successor.id], { type: 'timeoutNow' });
    this.#transfersUntil = time.now + TRANSFER_MS;
    return true;
  }

  /**
   * Tells a leaving member that it may stop, once a majority holds its removal and its last requests. If it stopped
   * earlier, the group could lose its majority, or the outcome of a run. The removal is not yet committed if the option
   * `voters` asks for more members than are left.
   */
  #release(): void {
    for (const id of this.#leavers) {
      if (this.#members.some((member) => member.id === id) || this.#proposer.hasRequests(id))
        continue;
      this.#leavers.delete(id);
      this.#leadership.send([id], { type: 'release' });
    }
  }

  /** Writes the next entry. False if there is nothing to write. */
  #write(): boolean {
    const isReview = this.#needsReview;
    if (!isReview && !this.#proposer.hasRequests()) return false;
    const { document, application } = this.#leadership;
    const configuration = isReview
      ? this.#reviewed(document.configuration)
      : document.configuration;
    const { members, stage } = configuration;
    const admitted = [...this.#joiners.values()].filter(({ peer }) =>
      members.some(({ id, incarnation }) => id === peer.id && incarnation === peer.incarnation),
    );
    const responsive = members.filter((member) => this.#isResponsive(member));
    const proposal = this.#proposer.propose({
      index: document.position.index + 1,
      configuration,
      inherited: admitted.flatMap(({ past }) => past?.payload ?? []),
      isReview,
      // A forming group may be the smaller side of a partition. With too few members, a grant would commit only much later.
      mayGrant: stage !== 'forming' && responsive.length >= minimumOf(this.#context.options),
      isLeaving: (id) => this.#leavers.has(id),
    });
    const isReconfigured = configuration !== document.configuration;
    if (!isReconfigured && proposal === undefined) return false;
    const payload = proposal?.update ?? application.combine([]);
    const entry = isReconfigured ? { payload, configuration } : { payload };
    this.#append(
      entry,
      isReconfigured || proposal?.isAwaited === true,
      isReconfigured ? undefined : proposal?.awaitedBy,
    );
    for (const { peer } of admitted) this.#joiners.delete(peer.id);
    return true;
  }

  /** Checks the members. Returns the same configuration if nothing changes. */
  #reviewed(current: Configuration): Configuration {
    const { time, options } = this.#context;
    const next = reconfigure(this.#context, this.#peers, current, {
      joiners: [...this.#joiners.values()],
      leaderId: options.id,
      zoneOf: ({ id }) => this.#peers.view.zones?.get(id) ?? id,
      isResponsive: (member) => this.#isResponsive(member),
      isInSync: (member) => this.#followers.matchIndexOf(member) >= 0,
      // A member that asks to join has a new incarnation, so its old one will never answer again.
      isUnwanted: (member) =>
        member.id !== options.id &&
        (this.#leavers.has(member.id) ||
          this.#joiners.has(member.id) ||
          this.#peers.isProbablyDead(member.id) ||
          (this.#followers.silenceMs(member) > REMOVE_MS && !options.isBusy?.(member.id))),
      mayRemove: (voter) =>
        this.#leavers.has(voter.id) ||
        this.#joiners.has(voter.id) ||
        this.#peers.isDead(voter.id) ||
        mayRemoveUnreachable(this.#peers, current, voter),
      isGathering: time.now - this.#since < GATHER_MS,
      hasOutlivedOldRequests: time.now - this.#provenAt > OLD_REQUEST_LIFE_MS,
    });
    if (current.stage !== 'proven') this.#provenAt = time.now;
    this.#needsReview = next !== current && JSON.stringify(next) !== JSON.stringify(current);
    return this.#needsReview ? next : current;
  }

  #append(entry: Entry, isAwaited: boolean, awaitedBy?: ReadonlySet<string>): void {
    const { document, term } = this.#leadership;
    moveTo(document, { term, index: document.position.index + 1 }, entry);
    if (isAwaited) this.#awaitedIndex = document.position.index;
    const isThrifty = this.#followers.publish(entry, this.#commitIndex, awaitedBy);
    this.#hedgeAt = isThrifty ? this.#context.time.now + HEDGE_MS : undefined;
  }
}
