import type { Address } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import { encodeMessage } from '../wire/index.ts';
import { AddressConflict } from './address-conflict.ts';
import type { CoreContext } from './context.ts';
import { isSameAddress, memberOf } from './identity.ts';
import type { Outbox } from './outbox.ts';
import { pingFrom } from './ping.ts';
import { isGone } from './precedence.ts';
import type { TimerRow } from './timer-table.ts';

/** A check pings its peer once in each step. */
const STEP_MS = 1000;
const FIRST_STEPS = 4;
/**
 * How many pings follow the check's second push/pull. The peer may have been paused during the first pings and have
 * resumed only in time for that push/pull, so their going unanswered is not proof enough.
 */
const LAST_STEPS = 2;
/**
 * The number of steps between the pulls of an unreachable member. Such a member gets updates only by pulling, and must
 * do so often enough that the heartbeats in its copy of a hash ring do not look expired.
 */
const PULL_STEPS = 2;
/**
 * A check begins with a pull from any member that answers. At most `MAX_PULLS` members are tried, `PARALLEL_PULLS` of
 * them at a time.
 */
const MAX_PULLS = 16;
const PARALLEL_PULLS = 2;
const REPORT_INTERVAL_MS = 30_000;

interface Pinging {
  readonly peer: Address;
  /** Pings that are still to be sent. */
  readonly steps: number;
  /**
   * What follows the last ping. True: this member concludes that it is unreachable. False: a push/pull shows whether
   * the peer is still there.
   */
  readonly endsInVerdict: boolean;
}

/**
 * Detects that no other member can reach this one, because it advertises a wrong address or a firewall blocks packets.
 * Then push/pulls that this member starts still work, but no packet arrives. The check is a push/pull, four pings,
 * another push/pull and two more pings. Any arriving packet ends the check. A member that has found itself unreachable
 * goes on pulling full states, so that its own state stays current. G-56
 */
export class Reachability {
  readonly conflict: AddressConflict;
  readonly #context: CoreContext;
  readonly #outbox: Outbox;
  /**
   * The time and the peer of the push/pull that began the running check. `since` is moved forward by the length of any
   * pause of this process.
   */
  #check: { readonly since: number; readonly peer: Address } | undefined;
  #step: { readonly timer: TimerRow; readonly endsInVerdict: boolean } | undefined;
  #untried: Address[] = [];
  readonly #pulling = new Set<string>();
  /** Set after a failed probe, until a packet arrives. */
  #silence: TimerRow | undefined;
  #heardAt: number = Number.NEGATIVE_INFINITY;
  /**
   * Whether the next answered push/pull starts a check. True until the first packet arrives, and again when a probe has
   * failed and no packet has arrived for a probe interval.
   */
  #needsCheck: boolean = true;
  /** When this member was last reported as unreachable. Undefined once a packet has arrived. */
  #reportedAt: number | undefined;

  constructor(context: CoreContext, outbox: Outbox) {
    this.#context = context;
    this.#outbox = outbox;
    this.conflict = new AddressConflict(context);
  }

  /**
   * False while another member answers at our address, or while the check's verdict "unreachable" stands. The verdict
   * is set aside once this member has no peers left and no check runs: nobody could send it a packet then, and it must
   * not stay unready forever.
   */
  get isReachable(): boolean {
    if (this.conflict.holder !== undefined) return false;
    if (this.#reportedAt === undefined) return true;
    return this.#check === undefined && this.#context.members.live <= 1;
  }

  /**
   * Whether this member has reason to doubt that packets reach it: a push/pull has worked but no packet has arrived
   * since, or another member has answered at our address. A missing ack is then no evidence against another member.
   */
  get isChecking(): boolean {
    return this.#check !== undefined || this.conflict.isContested;
  }

  /** Whether this check has a pull from the peer in flight. */
  isPullingFrom(peer: Address): boolean {
    return (
      this.#pulling.has(formatAddress(peer)) || (this.conflict.isContested && this.#isOwn(peer))
    );
  }

  /**
   * Called when a packet arrives. Packets from our own address prove nothing: our own packets come back to us if
   * another member advertises the same address.
   */
  heard(now: number, from: Address): void {
    if (this.#isOwn(from)) return;
    // While it was unreachable, this member refuted no accusations, so the others consider it dead. A push/pull lets it
    // refute that.
    if (this.#reportedAt !== undefined)
      this.#context.emit({ type: 'pushPull', to: [this.#check?.peer ?? from] });
    this.#endCheck();
    this.#context.timers.cancel(this.#silence);
    this.#silence = undefined;
    this.#heardAt = now;
    this.#needsCheck = false;
    this.#untried = [];
    this.#reportedAt = undefined;
  }

  /**
   * This process was paused, and has not read the packets that arrived meanwhile. The pause must not count as time
   * without packets.
   */
  paused(now: number, pauseMs: number): void {
    if (this.#check === undefined) return;
    const { since, peer } = this.#check;
    this.#check = { since: Math.min(now, since + pauseMs), peer };
    if (this.#step?.endsInVerdict === true)
      this.#ping(now, { peer, steps: FIRST_STEPS, endsInVerdict: false });
  }

  /** Another member has answered a push/pull. */
  exchanged(now: number, peer: Address): void {
    const { config, timers, verifier } = this.#context;
    this.#pulling.delete(formatAddress(peer));
    const isOff = config.reachabilityCheck === false || config.probeIntervalMs === 0;
    if (isOff || !this.#needsCheck || this.#isOwn(peer)) return;
    this.#untried = [];
    if (this.#reportedAt === undefined && verifier.isNeeded(peer)) {
      // This member's event loop lags, so packets may have arrived and be waiting unread, and their absence proves
      // nothing. The check is started again now. If it waited for the next scheduled push/pull, a member that really is
      // unreachable could have declared all others dead by then.
      this.#endCheck();
      this.#schedule(now, { peer, steps: FIRST_STEPS, endsInVerdict: false });
      return;
    }
    // If the process was just paused, `paused()` may not have been called yet: overdue timers trigger it, and this
    // answer can be handled before them. So the pause is accounted for here.
    const pauseMs = timers.pauseMs(now);
    if (pauseMs > 0) this.paused(now, pauseMs);
    this.#check ??= { since: now, peer };
    if (this.#reportedAt !== undefined) {
      this.#report(now, peer);
    } else if (now - this.#check.since < FIRST_STEPS * STEP_MS) {
      if (this.#step === undefined)
        this.#schedule(now, { peer, steps: FIRST_STEPS, endsInVerdict: false });
    } else if (this.#step?.endsInVerdict !== true) {
      this.#ping(now, { peer, steps: LAST_STEPS, endsInVerdict: true });
    }
  }

  /**
   * A push/pull that this member started has failed. That peer may be gone, so only a pull from another peer can show
   * why no packets arrive.
   */
  failed(peer: Address): void {
    this.conflict.unanswered(peer);
    if (this.#isOwn(peer)) return;
    this.#pulling.delete(formatAddress(peer));
    const isOfCheck = this.#step === undefined || isSameAddress(peer, this.#check?.peer);
    if (!isOfCheck) return;
    if (this.#check !== undefined && this.#untried.length === 0) this.#chooseCandidates();
    this.#endCheck();
    this.#pullFromNext(1);
  }

  /** Called when this member has answered its own push/pull, which says nothing about whether others can reach it. */
  reachedItself(at: Address): void {
    if (this.#isOwn(at) || this.isPullingFrom(at) || isSameAddress(at, this.#check?.peer))
      this.failed(at);
  }

  /** A probe got no ack. If no packet at all arrives for a probe interval, a pull shows which side cannot be reached. */
  unanswered(now: number): void {
    const { config, timers } = this.#context;
    if (config.reachabilityCheck === false || this.#step !== undefined) return;
    timers.cancel(this.#silence);
    this.#silence = timers.set(Math.max(now, this.#heardAt + config.probeIntervalMs), () => {
      this.#needsCheck = true;
      this.#chooseCandidates();
      this.#pullFromNext(PARALLEL_PULLS);
    });
  }

  /**
   * Picks several members to pull from. Without packets, the member list is stale: it can hold dead members, and
   * earlier processes at our own address.
   */
  #chooseCandidates(): void {
    const peers = this.#context.members.sample(
      MAX_PULLS,
      ({ state, identity }) => !isGone(state) && !this.#isOwn(identity.address),
    );
    this.#untried = peers.map(({ identity }) => identity.address);
  }

  #pullFromNext(count: number): void {
    const to = this.#untried.splice(0, count);
    for (const peer of to) this.#pulling.add(formatAddress(peer));
    if (to.length > 0) this.#context.emit({ type: 'pushPull', to, isPullOnly: true });
  }

  #ping(now: number, { peer, steps, endsInVerdict }: Pinging): void {
    const { config, pings, self, emit } = this.#context;
    this.#stopPinging();
    if (steps > 0) {
      // `heard()` ignores packets from our own address, which is where the packets of a peer that advertises our
      // address seem to come from. That peer's ack still proves that we can be reached.
      const onAck = (at: number): void => {
        if (this.conflict.others().length > 0) this.heard(at, peer);
      };
      const seqNo = pings.add(now + config.probeTimeoutMs, { onAck, onExpire: () => {} });
      // Only the peer's address is known. A ping without a name is for whoever gets it.
      const messages = [encodeMessage(pingFrom(self, seqNo, ''))];
      this.#outbox.send(peer, { messages, payloads: [] }, { checksum: false });
      this.#schedule(now, { peer, steps: steps - 1, endsInVerdict });
    } else if (endsInVerdict) {
      this.#report(now, peer);
    } else if (this.#reportedAt === undefined) {
      emit({ type: 'pushPull', to: [peer] });
    } else {
      // This member is known to be unreachable, and pulls to stay current. It asks both the peer that answered last and
      // a random one: the first may have stale state itself, and the second may be dead and time out.
      this.#chooseCandidates();
      this.#untried = this.#untried.filter((one) => !isSameAddress(one, peer));
      this.#untried.splice(1, 0, peer);
      this.#pullFromNext(PARALLEL_PULLS);
    }
  }

  #schedule(now: number, pinging: Pinging): void {
    const timer = this.#context.timers.set(now + STEP_MS, (at) => this.#ping(at, pinging));
    if (this.#check !== undefined) this.#check = { since: this.#check.since, peer: pinging.peer };
    this.#step = { timer, endsInVerdict: pinging.endsInVerdict };
  }

  #stopPinging(): void {
    this.#context.timers.cancel(this.#step?.timer);
    this.#step = undefined;
  }

  #endCheck(): void {
    this.#check = undefined;
    this.#stopPinging();
  }

  #report(now: number, peer: Address): void {
    const { members, self, emit } = this.#context;
    if (this.#step === undefined)
      this.#ping(now, { peer, steps: PULL_STEPS, endsInVerdict: false });
    if (this.#reportedAt !== undefined && now - this.#reportedAt < REPORT_INTERVAL_MS) return;
    this.#reportedAt = now;
    const entry = members.find(self.name);
    if (entry !== undefined)
      emit({ type: 'event', event: { type: 'unreachable', member: memberOf(entry) } });
  }

  #isOwn(address: Address): boolean {
    return isSameAddress(address, this.#context.self.address);
  }
}
