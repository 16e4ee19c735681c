import type { Address, IpNetwork } from '@ml/transport';
import { formatAddress, networkContains, parseIp, parseNetwork } from '@ml/transport/internal';
import { concatBytes, encodeZoneMeta, sameBytes } from '@ml/wire/internal';
import { MetaTooLongError } from '../errors.ts';
import type { Accusation, Member, MemberEvent, SuspicionReason } from '../events.ts';
import {
  type Alive,
  DEFAULT_WIRE_LIMITS,
  type Dead,
  encodeMessage,
  type Suspect,
} from '../wire/index.ts';
import type { CoreContext } from './context.ts';
import { aliveOf, identityOf, isAt, isSame, memberOf, understands } from './identity.ts';
import type { MemberEntry } from './member-table.ts';
import type { Outbox } from './outbox.ts';
import { isGone, judge, MAX_INCARNATION, type Verdict } from './precedence.ts';
import type { Reachability } from './reachability.ts';
import { Refuter } from './refuter.ts';
import { type Suspicion, Suspicions } from './suspicions.ts';

/**
 * A member raises its incarnation by one for each refutation, so it never rises this much between two
 * messages. An accusation further above the known incarnation must be forged. G-35
 */
const MAX_JUMP = 2 ** 20;

/** Changes the table of members when a message updates one, and rebroadcasts it. SWIM §4, G-5 */
export class Membership {
  readonly #context: CoreContext;
  readonly #outbox: Outbox;
  readonly #suspicions: Suspicions;
  readonly #refuter: Refuter;
  readonly #reachability: Pick<Reachability, 'isReachable'>;
  readonly #networks: readonly IpNetwork[];
  #isLeaving: boolean = false;
  #updates = 0;
  #aliveUpdates = 0;
  /**
   * The incarnation of the last accusation against this member, if the member left it unrefuted because it is
   * unreachable (see `defend`). Every full state that the member pulls repeats that accusation, so this field keeps the
   * `accused` event from being emitted again.
   */
  #unrefuted: number | undefined;

  constructor(
    context: CoreContext,
    outbox: Outbox,
    reachability: Pick<Reachability, 'isReachable'>,
  ) {
    this.#context = context;
    this.#outbox = outbox;
    this.#reachability = reachability;
    this.#suspicions = new Suspicions(context, (now, entry) => this.#onTimeout(now, entry));
    this.#refuter = new Refuter(context, (incarnation, accusation) =>
      this.#announceAgain(incarnation, accusation),
    );
    this.#networks = context.config.cidrsAllowed.flatMap((text) => parseNetwork(text) ?? []);
  }

  /** The entry of this member. Undefined if its own alive delegate refuses it. */
  get ownEntry(): MemberEntry | undefined {
    return this.#context.members.find(this.#context.self.name);
  }

  /** How many messages about members were queued for gossip so far. */
  get updates(): number {
    return this.#updates;
  }

  /** How many of the {@link updates} were alive messages: joins, refutations and new metadata. */
  get aliveUpdates(): number {
    return this.#aliveUpdates;
  }

  /**
   * Tells the other members that this one is alive, and its metadata. Calls `done` once: when the message was sent
   * often enough or a newer one has replaced it, and at once if there are no others or this member has left.
   * @throws {MetaTooLongError}
   */
  announce(now: number, done?: () => void): void {
    if (this.#isLeaving) {
      done?.();
      return;
    }
    const { self, config, delegates, members } = this.#context;
    const { maxMetaBytes } = DEFAULT_WIRE_LIMITS;
    const none = new Uint8Array(0);
    const zone = config.zoneRouting === undefined ? none : encodeZoneMeta(config.zoneRouting);
    const own = delegates.delegate?.localMeta(maxMetaBytes - zone.length) ?? none;
    const meta = concatBytes([zone, own]);
    if (meta.length > maxMetaBytes) throw new MetaTooLongError(meta.length, maxMetaBytes);
    const message: Alive = {
      type: 'alive',
      node: self.name,
      addr: self.ip,
      port: self.address.port,
      meta: meta.length === 0 ? undefined : meta.slice(),
      versions: self.versions,
      incarnation: this.#refuter.next(),
    };
    if (this.#isRefusedByDelegate(message)) done?.();
    else this.#accept(now, this.ownEntry ?? members.insert(identityOf(message)), message, done);
  }

  /**
   * Tells the other members that this one leaves. Calls `done` as {@link announce} does, and at once the second time.
   */
  leave(now: number, done: () => void): void {
    const { ownEntry } = this;
    if (this.#isLeaving || ownEntry === undefined) {
      done();
      return;
    }
    this.#isLeaving = true;
    const { name } = this.#context.self;
    const { incarnation } = ownEntry;
    this.#markDead(now, ownEntry, { type: 'dead', node: name, from: name, incarnation }, done);
    this.#tell({ type: 'left', member: memberOf(ownEntry) });
  }

  /**
   * Called after this process was paused. Postpones the suspicion timeouts, so that refutations which arrived during
   * the pause are read first.
   */
  stoodStill(now: number): void {
    this.#suspicions.postpone(now + this.#context.config.pauseGraceMs);
  }

  /** As {@link learnAlive}, for a message in a packet. Its sender must be in an allowed network too. */
  handleAlive(now: number, message: Alive, from: Address): void {
    const allowsAll = this.#networks.length === 0;
    if (allowsAll || (this.#isAllowed(parseIp(from.host)) && this.#isAllowed(message.addr))) {
      this.learnAlive(now, message, from);
    } else {
      this.#context.metrics.rejected('cidr');
    }
  }

  /**
   * Handles the suspicion of a member. It can come from another member's message, from this member's own prober, or
   * from a full state.
   */
  handleSuspect(now: number, message: Suspect, reason: SuspicionReason): void {
    const { members, self } = this.#context;
    const { node, from, incarnation } = message;
    if (node === self.name) {
      this.defend(now, { claim: 'suspect', incarnation, by: from });
      return;
    }
    const entry = members.find(node);
    if (entry === undefined || this.#isForged(entry, message, reason)) return;
    const verdict = judge(entry, message);
    if (verdict === 'confirm') {
      this.#confirm(now, entry, message);
    } else if (verdict === 'replace') {
      this.#spread(message);
      entry.incarnation = incarnation;
      this.#context.members.setState(entry, 'suspect', now);
      const { confirmations } = this.#suspicions.start(now, entry, from).plan;
      this.#tell({
        type: 'suspected',
        member: memberOf(entry),
        by: from,
        reason,
        confirmationsWanted: confirmations,
      });
    }
  }

  /** A member declares another one dead, or says that it leaves. */
  handleDead(now: number, message: Dead): void {
    const { members, self } = this.#context;
    const { node, from, incarnation } = message;
    if (node === self.name) {
      this.defend(now, { claim: from === node ? 'left' : 'dead', incarnation, by: from });
      return;
    }
    const entry = members.find(node);
    if (entry === undefined || this.#isForged(entry, message, 'accused')) return;
    if (judge(entry, message) !== 'replace') return;
    if (from !== node && this.#context.liveness(entry.identity) !== undefined) {
      // Treats the death as a mere suspicion. Our transport knows more than the accuser: it sees that the member is
      // only slow, or has not yet ruled that out (`Transport.liveness`). Accepting the death could remove a member that
      // is only busy, or that still holds a lease.
      this.handleSuspect(now, { type: 'suspect', node, from, incarnation }, 'accused');
      return;
    }
    const suspicion = this.#markDead(now, entry, message);
    if (from === node) this.#tell({ type: 'left', member: memberOf(entry) });
    else this.#emitDeath(now, entry, suspicion, from);
  }

  /**
   * Called when a peer's full state lists one of our suspects as dead. If this member lags, the gossip message about
   * that death may stay unread in its backlog, so it checks the suspect with a ping over a stream. G-78
   */
  verifyIfBehind(now: number, name: string): void {
    const { members, verifier } = this.#context;
    const entry = members.find(name);
    if (entry && verifier.isNeeded(entry.identity.address)) this.#suspicions.verify(now, entry);
  }

  /** Refutes a wrong claim about this member, unless the claim is old or this member has left. */
  defend(now: number, accusation: Accusation): void {
    const { ownEntry } = this;
    const { incarnation } = accusation;
    if (ownEntry === undefined) return;
    if (judge(ownEntry, { type: 'dead', incarnation }) !== 'replace') return;
    // If nobody can reach this member, the claim is right. Refuting it would make the member alternate between joining
    // and dying.
    if (this.#reachability.isReachable) this.#refuter.refute(now, accusation);
    else if (this.#unrefuted !== incarnation)
      this.#tell({ type: 'accused', member: memberOf(ownEntry), accusation });
    this.#unrefuted = this.#reachability.isReachable ? undefined : incarnation;
  }

  /** As `GossipCore.refuteAgain`. Like {@link defend}, it refutes nothing while nobody can reach this member. */
  refuteAgain(): void {
    if (this.#reachability.isReachable) this.#announceAgain(this.#refuter.next());
  }

  /**
   * Declares a member dead whose process is known to have ended. The death is gossiped, and the member can still refute
   * it.
   */
  declareDead(now: number, name: string): void {
    const { members, self } = this.#context;
    const entry = members.find(name);
    if (entry === undefined || name === self.name || isGone(entry.state)) return;
    const { incarnation } = entry;
    const message = { type: 'dead', node: name, from: self.name, incarnation } as const;
    this.#emitDeath(now, entry, this.#markDead(now, entry, message), self.name);
  }

  /** The member at `from` says that a member is alive: itself, or another one that it knows. */
  learnAlive(now: number, received: Alive, from: Address): void {
    const { members, self, config } = this.#context;
    const message = received.port === 0 ? { ...received, port: config.defaultPort } : received;
    const { node } = message;
    if (node === self.name && this.#isLeaving) return;
    if (this.#isRefusedByDelegate(message)) return;
    const known = members.find(node);
    if (node === self.name) {
      if (known !== undefined) this.#learnAboutSelf(now, known, message, from);
      return;
    }
    const verdict = known === undefined ? 'replace' : this.#judgeAlive(now, known, message);
    if (verdict === 'stale') {
      if (known?.state === 'dead' && message.incarnation === known.incarnation)
        this.#askToRefute(known);
      return;
    }
    const reason = this.#rejectReason(message, known);
    if (reason !== undefined) this.#context.metrics.rejected(reason);
    else if (known !== undefined && verdict === 'conflict') this.#emitConflict(known, message);
    else this.#accept(now, known ?? members.insert(this.#context.identityOf(message)), message);
  }

  /**
   * Called when a peer lists a member as alive that we consider dead. Sends that member the news of its own death, so
   * that it can refute it with a higher incarnation. Nothing else can overrule a death, and after a partition the
   * gossip about the death may have ended without reaching the member. The message says `dead` instead of `suspect`, so
   * that the member also learns that it had been declared dead. G-92
   */
  #askToRefute({ identity, incarnation }: MemberEntry): void {
    const { config, self } = this.#context;
    if (!config.newsAtOnce) return;
    const messages = [
      encodeMessage({ type: 'dead', node: identity.name, from: self.name, incarnation }),
    ];
    const checksum = understands(identity, 'checksum');
    this.#outbox.send(identity.address, { messages, payloads: [] }, { checksum });
  }

  #judgeAlive(now: number, known: MemberEntry, message: Alive): Verdict {
    const { incarnation } = message;
    const isMoved = !isAt(known.identity, message);
    const moved = !isMoved ? 'no' : this.#isReclaimable(now, known) ? 'reclaim' : 'conflict';
    return judge(known, { type: 'alive', incarnation, moved });
  }

  /** Why a message that would update a member is rejected. */
  #rejectReason(message: Alive, known: MemberEntry | undefined): string | undefined {
    const { members, config } = this.#context;
    if (message.incarnation === 0) return 'incarnation_zero';
    const hasKnownAddress = known !== undefined && isAt(known.identity, message);
    if (!hasKnownAddress && !this.#isAllowed(message.addr)) return 'cidr';
    const isFull = members.size >= config.limits.maxMembers;
    return known === undefined && isFull ? 'member_limit' : undefined;
  }

  /**
   * Handles an alive message with this member's own name. Either another member uses that name, or a peer repeats what
   * this member announced before a restart.
   */
  #learnAboutSelf(now: number, entry: MemberEntry, message: Alive, from: Address): void {
    const { incarnation } = message;
    const isTrue = incarnation === entry.incarnation && isSame(entry.identity, message);
    if (!isAt(entry.identity, message)) this.#emitConflict(entry, message);
    else if (!isTrue) this.defend(now, { claim: 'alive', incarnation, by: formatAddress(from) });
  }

  #accept(now: number, entry: MemberEntry, message: Alive, done?: () => void): void {
    const before = memberOf(entry);
    const isMoved = !isAt(entry.identity, message);
    const { config, hasDatagrams, lateAcks, metrics } = this.#context;
    const suspectMs = now - (this.#suspicions.end(entry)?.startedAt ?? now);
    if (hasDatagrams && suspectMs > config.probeTimeoutMs) lateAcks.reprieve(now, message.node);
    this.#spread(message, done);
    metrics.aliveMessages.inc();
    this.#context.members.setIdentity(entry, this.#context.identityOf(message));
    entry.incarnation = message.incarnation;
    this.#context.members.setState(entry, 'alive', now);
    const member = memberOf(entry);
    if (isMoved) this.#tell({ type: 'reclaimed', member, previous: before });
    if (before.state === 'suspect') this.#tell({ type: 'refuted', member });
    if (isGone(before.state)) this.#tell({ type: 'joined', member });
    else if (!sameBytes(before.meta, member.meta)) this.#tell({ type: 'updated', member });
  }

  /**
   * Marks a member as dead, or as left if the member sent the message itself. Returns the member's suspicion, if there
   * was one.
   */
  #markDead(
    now: number,
    entry: MemberEntry,
    message: Dead,
    done?: () => void,
  ): Suspicion | undefined {
    const { broadcasts, self } = this.#context;
    const suspicion = this.#suspicions.end(entry);
    this.#spread(message, done);
    entry.incarnation = message.incarnation;
    this.#context.members.setState(entry, message.node === message.from ? 'left' : 'dead', now);
    // The last other member is gone: nobody is left to tell of our leave.
    const isOther = message.node !== self.name;
    if (isOther && this.#isLeaving && !this.#hasOthers()) broadcasts.drop(self.name);
    return suspicion;
  }

  #confirm(now: number, entry: MemberEntry, message: Suspect): void {
    const suspicion = this.#suspicions.confirm(now, entry, message.from);
    if (suspicion === undefined) return;
    this.#spread(message);
    this.#tell({
      type: 'confirmed',
      member: memberOf(entry),
      by: message.from,
      confirmations: suspicion.confirmations,
      confirmationsWanted: suspicion.plan.confirmations,
    });
  }

  /** Marks a suspect member dead when its suspicion times out. */
  #onTimeout(now: number, entry: MemberEntry): void {
    const from = this.#context.self.name;
    const { identity, incarnation } = entry;
    const message = { type: 'dead', node: identity.name, from, incarnation } as const;
    const suspicion = this.#markDead(now, entry, message);
    this.#emitDeath(now, entry, suspicion, undefined);
  }

  /** Tells the other members that this one is alive, with a new incarnation. Emits `accused` if given an accusation. */
  #announceAgain(incarnation: number, accusation?: Accusation): void {
    const { metrics } = this.#context;
    const { ownEntry } = this;
    if (ownEntry === undefined || this.#isLeaving) return;
    metrics.aliveMessages.inc();
    ownEntry.incarnation = incarnation;
    if (accusation) this.#tell({ type: 'accused', member: memberOf(ownEntry), accusation });
    this.#spread(aliveOf(ownEntry.identity, incarnation));
  }

  #isRefusedByDelegate(message: Alive): boolean {
    const { delegates, metrics, ask } = this.#context;
    const { alive } = delegates;
    if (alive === undefined) return false;
    const reason = ask<string | undefined>('refuseAlive', 'the delegate failed', () =>
      alive.refuseAlive(announced(message)),
    );
    if (reason !== undefined) metrics.rejected('alive_delegate');
    return reason !== undefined;
  }

  /**
   * Whether to ignore an accusation against another member, because it must be forged. There are two signs:
   * - Its incarnation is more than {@link MAX_JUMP} above the known one.
   * - It has the largest possible incarnation, and arrived as gossip. With that incarnation, only this member's own
   *   prober and full states are believed. G-35
   */
  #isForged(entry: MemberEntry, { incarnation }: Suspect | Dead, reason: SuspicionReason): boolean {
    const isCeiling = incarnation === MAX_INCARNATION && reason === 'accused';
    if (!isCeiling && incarnation - entry.incarnation <= MAX_JUMP) return false;
    this.#context.metrics.rejected(isCeiling ? 'incarnation_ceiling' : 'incarnation_jump');
    return true;
  }

  /** Whether a member at another address may take over this name. */
  #isReclaimable(now: number, { state, changedAt }: MemberEntry): boolean {
    const { deadNodeReclaimMs } = this.#context.config;
    if (state === 'left') return true;
    return state === 'dead' && deadNodeReclaimMs > 0 && now - changedAt > deadNodeReclaimMs;
  }

  #isAllowed(ip: Uint8Array | undefined): boolean {
    if (this.#networks.length === 0) return true;
    return ip !== undefined && this.#networks.some((network) => networkContains(network, ip));
  }

  #tell(event: MemberEvent): void {
    this.#context.emit({ type: 'event', event });
  }

  #emitConflict(entry: MemberEntry, message: Alive): void {
    this.#tell({ type: 'conflicted', existing: memberOf(entry), other: announced(message) });
  }

  /** `by` is the member that declared the death. Undefined if a suspicion ended. */
  #emitDeath(
    now: number,
    entry: MemberEntry,
    suspicion: Suspicion | undefined,
    by: string | undefined,
  ): void {
    this.#tell({
      type: 'died',
      member: memberOf(entry),
      by,
      suspectMs: suspicion === undefined ? 0 : now - suspicion.startedAt,
      confirmations: suspicion?.confirmations ?? 0,
      confirmationsWanted: suspicion?.plan.confirmations ?? 0,
    });
  }

  /** Queues a message about a member. It replaces the waiting one about the same member. */
  #spread(message: Alive | Suspect | Dead, done?: () => void): void {
    const { broadcasts, config, members } = this.#context;
    const broadcast = { name: message.node, bytes: encodeMessage(message) };
    this.#updates += 1;
    if (message.type === 'alive') this.#aliveUpdates += 1;
    if (done !== undefined && this.#hasOthers()) {
      broadcasts.queue({ ...broadcast, finished: done });
    } else {
      broadcasts.queue(broadcast);
      done?.();
    }
    // Bounds the queue by dropping messages about forgotten members. Such messages pile up while there is nobody to
    // send them to.
    if (broadcasts.size <= config.limits.maxMembers) return;
    for (const name of broadcasts.names()) if (!members.find(name)) broadcasts.drop(name);
  }

  #hasOthers(): boolean {
    const { ownEntry } = this;
    const { members } = this.#context;
    return members.all().some((entry) => entry !== ownEntry && !isGone(entry.state));
  }
}

function announced(message: Alive): Member {
  const { incarnation } = message;
  return memberOf({ identity: identityOf(message), state: 'alive', incarnation });
}
