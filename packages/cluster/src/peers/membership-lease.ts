import { BoundedMap, Deferred, onAbort, type Runtime } from '@ml/runtime';
import { afterPoll } from '../members/event-loop.ts';
import { BUSY_LAG_MS } from '../members/load.ts';
import type { ClusterMember } from '../members/members.ts';
import type { MemberChange, Membership } from '../members/membership.ts';
import { isUnhandled } from '../messages/failure.ts';
import type { Messenger } from '../messages/messenger.ts';

/**
 * Request: the length of the lease, and the sender's peak and sustained lag. Answer: how often the receiver has removed the
 * sender, and whether it counts it in now. Releases up to 0.2.0 have no handler.
 */
const TOPIC = '@ml/membership';
/** Below the 1.8 s of silence after which any release declares a member dead, so that a lease delays no detection. */
const MIN_LEASE_MS = 1500;
const MAX_LEASE_MS = 60_000;
/** A lease has to last for the round trip of its renewal, which starts a turn later. */
const LEASE_TURNS = 4;
/** The holder gives up this share, because the clocks of its peers may run faster. */
const DRIFT_SHARE = 0.05;
const MIN_REQUEST_GAP_MS = 300;
/** A peer that has not answered by then is late. A reset of its connection would have arrived too. */
const ANSWER_MS = 100;
/** After a stall, a live peer that cannot be asked for this long is assumed to have gone on without this member. */
const DOUBT_LIMIT_MS = 5000;
const MAX_OPEN_REQUESTS = 128;
const MAX_REMOVED = 1024;

/**
 * - `stalled`: this member's event loop has stood still for longer than its lease, and the peers are being asked.
 * - `excluded`: a peer has gone on without this member, or can no longer say.
 * - `declaredDead`: gossip says so, also after a partition that this member has noticed.
 */
export type Absence = 'stalled' | 'excluded' | 'declaredDead';

export interface MembershipLeaseOptions {
  readonly runtime: Runtime;
  readonly members: Membership;
  readonly messages: Messenger;
  readonly busyTimeoutMs: number;
  readonly signal: AbortSignal;
}

interface Request {
  readonly sentAt: number;
  /** When the lease ends that it asks for. */
  until: number;
}

interface Peer {
  readonly member: ClusterMember;
  /** The unanswered ones, the oldest first. */
  readonly requests: Set<Request>;
  askedAt: number;
  grantedUntil: number;
  /** Its last answer. Undefined after a partition that this member has noticed too: the features merge that by themselves. */
  removals: number | undefined;
  /** The number of the connection on which it last counted this member in. */
  connection: number | undefined;
  isOlder: boolean;
}

/**
 * The rule for serving a key or a session: **the call must have started within a lease from a peer, or this member has found
 * all its peers gone.** A peer grants a lease only while it counts this member in, and does not remove it before the lease
 * ends. See docs/design/overload.md.
 */
export class MembershipLease {
  readonly #options: MembershipLeaseOptions;
  readonly #peers = new Map<string, Peer>();
  /** How often this member has removed each other one. */
  readonly #removals = new BoundedMap<string, number>(MAX_REMOVED);
  readonly #watchers: ((absence: Absence) => void)[] = [];
  /** The calls that wait, in the order of their start. Those of one moment share an entry. */
  readonly #calls: { readonly startedBy: number; readonly allowed: Deferred<void> }[] = [];
  /** After a stall one peer is not enough, because it may have stalled too. These have yet to answer. */
  #doubt: (Disposable & { readonly peers: Set<Peer>; readonly ended: Deferred<void> }) | undefined;
  #stalledAt = 0;
  /** The peer whose grant ends last. Only it is asked while it answers promptly. */
  #witness: Peer | undefined;
  /** The end of the last lease that all peers were asked for. */
  #announcedUntil: number = Number.NEGATIVE_INFINITY;
  #wasBusy: boolean = false;
  #followUp: Disposable | undefined;

  constructor(options: MembershipLeaseOptions) {
    const { members, messages, signal } = options;
    this.#options = options;
    messages.handle(TOPIC, (data, { id }) => this.#grant(id, data));
    members.watch((change) => this.#onChange(change));
    members.load.loop.watch((now) => this.#tick(now));
    onAbort(signal, () => {
      this.#followUp?.[Symbol.dispose]();
      this.#peers.clear();
      this.#doubt?.peers.clear();
      this.#release();
    });
  }

  watch(watcher: (absence: Absence) => void): void {
    this.#watchers.push(watcher);
  }

  /** What a call that starts now has to wait for, if anything. The watchers hear of an exclusion first. Never rejects. */
  awaited(now: number = this.#options.runtime.clock.now()): Promise<void> | undefined {
    const doubt = this.doubt(now);
    const leftMs = (this.#witness?.grantedUntil ?? now) - now;
    if (leftMs < MIN_LEASE_MS / 2) {
      if (this.#isAlone) return doubt;
      this.#renew(this.#witness ? [this.#witness] : this.#peers.values(), now);
    }
    if (leftMs > 0) return doubt;
    if (now > (this.#calls.at(-1)?.startedBy ?? Number.NEGATIVE_INFINITY))
      this.#calls.push({ startedBy: now + ANSWER_MS, allowed: new Deferred<void>() });
    return this.#calls.at(-1)?.allowed.promise;
  }

  /**
   * As {@link awaited}, but only after a stall. For an eventually consistent read, and for a call from a peer, which takes the
   * answer only while it counts this member in.
   */
  doubt(now: number = this.#options.runtime.clock.now()): Promise<void> | undefined {
    const { loop } = this.#options.members.load;
    if (loop.unreadMs(now) > MIN_LEASE_MS && now >= this.#announcedUntil) this.#onStall(now);
    return this.#doubt?.ended.promise;
  }

  onDeclaredDead(): void {
    this.#report('declaredDead');
  }

  /** A member that this one has never reached has none of its keys. */
  get #isAlone(): boolean {
    const { transport } = this.#options.messages;
    for (const id of this.#peers.keys()) if (transport.connectionNumber(id) !== 0) return false;
    return true;
  }

  #grant(id: string, data: unknown): readonly [removals: number, isMember: boolean] {
    const { runtime, messages } = this.#options;
    const numbers = Array.isArray(data) ? data.slice(0, 3).map(durationOf) : [];
    const [leaseMs = 0, peakMs = 0, currentMs = 0] = numbers;
    const removals = this.#removals.get(id) ?? 0;
    // A newcomer can ask before gossip has brought it.
    const isMember = removals === 0 || this.#peers.has(id);
    const liveness = isMember ? messages.transport.livenessOf(id) : undefined;
    liveness?.grant(runtime.clock.now() + leaseMs, { peakMs, currentMs });
    return [removals, isMember];
  }

  #onChange(change: MemberChange): void {
    const { members, runtime, signal } = this.#options;
    if (signal.aborted || (change.type !== 'join' && change.type !== 'leave')) return;
    const { member } = change;
    const removals = this.#removals.get(member.id) ?? 0;
    const known = this.#peers.get(member.id);
    if (change.type === 'join' && members.takesMessages(member.id)) {
      const peer = newPeer(member, removals > 0);
      this.#peers.set(member.id, peer);
      if (removals > 0) this.#ask(peer, runtime.clock.now());
    } else if (change.type === 'leave' && known !== undefined) {
      void this.doubt();
      this.#peers.delete(member.id);
      this.#removals.set(member.id, removals + 1);
      if (this.#witness === known) this.#witness = undefined;
      if (this.#doubt?.peers.delete(known)) this.#report('excluded');
      this.#release();
    }
  }

  /** A busy member renews with all peers, whether it serves or not: that is how they learn its lag, and the end of it. */
  #tick(now: number): void {
    const isBusy = this.#options.members.load.loop.peakLagMs(now) >= BUSY_LAG_MS;
    void this.doubt(now);
    if (isBusy || this.#wasBusy) this.#announce(now, isBusy === this.#wasBusy);
    this.#wasBusy = isBusy;
  }

  #onStall(now: number): void {
    const peers = this.#doubt?.peers ?? new Set<Peer>();
    for (const peer of this.#peers.values()) peers.add(peer);
    this.#stalledAt = now;
    this.#announce(now, false);
    if (peers.size > 0 && this.#doubt === undefined) {
      const limit = this.#options.members.load.clock.timers.after(DOUBT_LIMIT_MS, () => {
        peers.clear();
        this.#report('excluded');
        this.#release();
      });
      this.#doubt = { peers, ended: new Deferred(), [Symbol.dispose]: limit[Symbol.dispose] };
    }
    this.#report(peers.size > 0 ? 'stalled' : 'excluded');
  }

  #announce(now: number, isRoutine: boolean): void {
    const peers = [...this.#peers.values()];
    const hasOlder = peers.some(({ isOlder }) => isOlder);
    this.#announcedUntil = now + (hasOlder ? MIN_LEASE_MS : this.#leaseMs(now));
    this.#renew(peers, now, isRoutine ? MIN_REQUEST_GAP_MS : 0);
  }

  #leaseMs(now: number): number {
    const { members, busyTimeoutMs } = this.#options;
    const lagMs = members.load.loop.peakLagMs(now);
    const wantedMs = lagMs >= BUSY_LAG_MS ? MIN_LEASE_MS + LEASE_TURNS * lagMs : 0;
    return Math.max(MIN_LEASE_MS, Math.min(wantedMs, busyTimeoutMs, MAX_LEASE_MS));
  }

  #renew(peers: Iterable<Peer>, now: number, gapMs: number = MIN_REQUEST_GAP_MS): void {
    for (const peer of peers) if (now - peer.askedAt > gapMs) this.#ask(peer, now);
    if (this.#followUp !== undefined || this.#peers.size === 0) return;
    this.#followUp = afterPoll(this.#options.runtime.timers, ANSWER_MS, () => {
      this.#followUp = undefined;
      this.#checkUnanswered(now);
    });
  }

  #ask(peer: Peer, now: number): void {
    const { members, messages } = this.#options;
    const { loop } = members.load;
    if (peer.requests.size >= MAX_OPEN_REQUESTS) return;
    const leaseMs = peer.isOlder ? MIN_LEASE_MS : this.#leaseMs(now);
    const request = { sentAt: now, until: now + leaseMs * (1 - DRIFT_SHARE) };
    // The peer keeps only its latest promise, so a shorter lease cuts the earlier ones short.
    for (const earlier of peer.requests) earlier.until = Math.min(earlier.until, request.until);
    peer.grantedUntil = Math.min(peer.grantedUntil, request.until);
    peer.askedAt = now;
    peer.requests.add(request);
    const data = [leaseMs, loop.peakLagMs(now), loop.sustainedLagMs].map(Math.ceil);
    messages.request(peer.member, TOPIC, data, { timeoutMs: 0 }).then(
      (answer) => this.#onAnswer(peer, request, answer),
      (error: unknown) => {
        if (isUnhandled(error)) this.#onAnswer(peer, request, undefined);
        else peer.requests.delete(request);
      },
    );
  }

  #onAnswer(peer: Peer, request: Request, answer: unknown): void {
    peer.requests.delete(request);
    if (this.#peers.get(peer.member.id) !== peer) return;
    const connection = this.#options.messages.transport.connectionNumber(peer.member.id);
    peer.isOlder = !Array.isArray(answer);
    // An older release does not say whether it has removed this member, but closes their connection when it does.
    const [removals, isMember] = Array.isArray(answer) ? answer : [Number(connection) - 1, true];
    const wasExcluded = peer.removals !== undefined && peer.removals !== removals;
    peer.removals = Number(removals);
    peer.connection = isMember === true ? connection : undefined;
    if (peer.isOlder) request.until = Math.min(request.until, request.sentAt + MIN_LEASE_MS);
    if (wasExcluded) this.#report('excluded');
    this.#settle(peer, request, isMember === true);
  }

  /** Deals with the requests up to `sentBy` that have no answer, and asks the other peers in their place. */
  #checkUnanswered(sentBy: number): void {
    const { runtime, messages } = this.#options;
    const now = runtime.clock.now();
    for (const [id, peer] of this.#peers) {
      const request = [...peer.requests].findLast(({ sentAt }) => sentAt <= sentBy);
      if (request === undefined) continue;
      const liveness = messages.transport.livenessOf(id);
      liveness?.onLate();
      // Waiting for a blocked peer would block this member too. Had it removed this member, it would have closed the
      // connection, and its kernel would have reset it. It reads the request before it can remove anybody.
      const isConnected = (peer.connection ?? -1) === messages.transport.connectionNumber(id);
      if (isConnected && liveness?.lag(now) !== undefined) this.#settle(peer, request, true);
    }
    const isShort = (this.#witness?.grantedUntil ?? sentBy) - sentBy < MIN_LEASE_MS / 2;
    const isRunningOut = isShort && now < (this.#witness?.grantedUntil ?? now);
    if (isRunningOut || this.#calls.length > 0 || this.#doubt !== undefined)
      this.#renew(this.#peers.values(), now);
  }

  #settle(peer: Peer, { sentAt, until }: Request, isGranted: boolean): void {
    // An answer to a request from before the stall says nothing about the stall.
    if (sentAt >= this.#stalledAt) this.#doubt?.peers.delete(peer);
    if (isGranted) {
      peer.grantedUntil = Math.max(peer.grantedUntil, until);
      if (this.#witness === undefined || until > this.#witness.grantedUntil) this.#witness = peer;
    }
    this.#release();
  }

  /** Lets the calls go ahead that the rule allows. A grant that arrives after its end still serves those that started in it. */
  #release(): void {
    if (this.#doubt !== undefined && this.#doubt.peers.size > 0) return;
    this.#doubt?.[Symbol.dispose]();
    this.#doubt?.ended.resolve();
    this.#doubt = undefined;
    const validUntil = this.#isAlone ? Infinity : (this.#witness?.grantedUntil ?? -Infinity);
    while ((this.#calls[0]?.startedBy ?? Infinity) < validUntil)
      this.#calls.shift()?.allowed.resolve();
  }

  #report(absence: Absence): void {
    for (const watcher of this.#watchers) watcher(absence);
  }
}

function newPeer(member: ClusterMember, hasReturned: boolean): Peer {
  return {
    member,
    requests: new Set(),
    askedAt: Number.NEGATIVE_INFINITY,
    grantedUntil: Number.NEGATIVE_INFINITY,
    removals: hasReturned ? undefined : 0,
    connection: hasReturned ? undefined : 1,
    isOlder: false,
  };
}

function durationOf(wire: unknown): number {
  return typeof wire === 'number' && wire > 0 ? Math.min(wire, MAX_LEASE_MS) : 0;
}
