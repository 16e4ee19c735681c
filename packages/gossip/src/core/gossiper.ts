import type { CoreContext } from './context.ts';
import { nextTick } from './formulas.ts';
import { GossipTargets } from './gossip-targets.ts';
import { isSameAddress } from './identity.ts';
import { watchForLoss } from './lost-round.ts';
import type { MemberEntry } from './member-table.ts';
import type { Membership } from './membership.ts';
import type { Outbox } from './outbox.ts';
import { isGone } from './precedence.ts';
import { RelayPacing } from './relay-pacing.ts';
import type { TimerRow } from './timer-table.ts';

/** A leaving member gossips this many times as often as usual. G-55 */
const LEAVING_SPEED = 4;
/**
 * Over persistent connections, the retransmissions of a broadcast are this many gossip intervals apart instead of one.
 * Such connections lose no packets, so a retransmission is not urgent, and may share a packet with a later broadcast.
 * G-45
 */
const LOSSLESS_INTERVALS = 2;
/**
 * A burst (see `Burst`) is sent to this many of the members that follow this one in the cycle of
 * `GossipTargets.choose`, instead of one. Each member then has two predecessors that send to it. With only one, some of
 * a burst's hundreds of messages would miss somebody. G-74
 */
const BURST_NEIGHBOURS = 2;
/**
 * The delays after a paced round (see `RelayPacing`), in gossip intervals. `unsent`, multiplied by the number of
 * targets, is the delay until a round for a new broadcast. `retransmits` is the delay until a round with only
 * retransmissions. G-80
 */
const PACED_INTERVALS = { unsent: 1 / 3, retransmits: 5 } as const;
/** The most members that a flush is sent to. In a larger cluster, these members relay the messages to the rest. */
const MAX_FLUSH_TARGETS = 32;
/**
 * The most members to which `#resendIfLost` sends a broadcast again, after most of its first targets turned out to have
 * vanished. The limit is high because, after such a loss, most of the other listed members may be gone too. Later
 * broadcasts do not repeat this cost, because members to which packets fail are no longer counted as targets. G-86
 */
const MAX_RESEND_TARGETS = 256;

/**
 * What the application has to send, as far as the core knows:
 * - `unsent`: at least one message that was never sent.
 * - `retransmits`: only messages that were sent before. Each is sent several times, because packets get lost.
 * - `unknown`: perhaps something. The next round asks the application.
 */
type ApplicationQueue = 'unsent' | 'retransmits' | 'nothing' | 'unknown';

/**
 * Sends waiting messages to a few members, in rounds. While nothing waits there are no rounds. The kind of waiting
 * message decides when the next round comes (G-45):
 * - A message about a member: at the next tick. Ticks are one gossip interval apart.
 * - New application broadcasts: at once, but no sooner than one interval after the last round that had a new broadcast.
 * - A burst, which is more than a packet holds: as for new broadcasts, until the rest fits in one packet. G-74
 * - Retransmissions of application broadcasts: one interval after the last round. Each extra round for a new broadcast
 *   delays them by one more interval, so there is one round per interval on average.
 */
export class Gossiper {
  readonly #context: CoreContext;
  readonly #membership: Membership;
  readonly #outbox: Outbox;
  readonly #targets: GossipTargets;
  readonly #pacing: RelayPacing;
  #intervalMs: number;
  #application: ApplicationQueue = 'unknown';
  /** The first tick after the last round. */
  #tickAt = 0;
  /** The earliest round for a new application broadcast. */
  #unsentAt = 0;
  /** The earliest round for retransmits. */
  #retransmitAt = 0;
  #timer: TimerRow | undefined;
  #rounds = 0;
  /** Whether the application has queued a broadcast of its own, not a relayed one, since the last `#fullRound()`. */
  #hasOwnNews: boolean = false;

  constructor(context: CoreContext, membership: Membership, outbox: Outbox) {
    this.#context = context;
    this.#membership = membership;
    this.#outbox = outbox;
    this.#targets = new GossipTargets(context, membership);
    this.#pacing = new RelayPacing(context);
    this.#intervalMs = context.config.gossipIntervalMs;
  }

  /** Rounds so far. */
  get rounds(): number {
    return this.#rounds;
  }

  /** Whether a round is about to send a new application broadcast. */
  get isNewsWaiting(): boolean {
    const { newsAtOnce, gossipNodes } = this.#context.config;
    return this.#application === 'unsent' && newsAtOnce && this.#intervalMs > 0 && gossipNodes > 0;
  }

  start(now: number): void {
    const { config, random } = this.#context;
    const intervalMs = this.#intervalMs;
    this.#tickAt =
      now + (config.stagger && intervalMs > 0 ? 1 + random.int(intervalMs) : intervalMs);
    this.#retransmitAt = this.#tickAt;
  }

  /** Notes that the delegate was called and may have queued messages, so that the next round asks it. */
  askApplication(): void {
    if (this.#application === 'nothing') this.#application = 'unknown';
  }

  /** The application has queued messages. */
  applicationHasNews(isRelay: boolean): void {
    this.#pacing.onBroadcast(isRelay);
    this.#hasOwnNews ||= !isRelay;
    this.#application = this.#context.config.newsAtOnce ? 'unsent' : 'unknown';
  }

  /** Starts the next round at once, and makes the interval shorter from now on. A second call does nothing. G-55 */
  hasten(now: number): void {
    const shorterMs = Math.ceil(this.#context.config.gossipIntervalMs / LEAVING_SPEED);
    if (this.#intervalMs === shorterMs) return;
    this.#intervalMs = shorterMs;
    this.#tickAt = now;
    this.#unsentAt = now;
    this.#retransmitAt = now;
    this.#application = 'unsent';
  }

  /** Sets the timer for the next round, if there is something to send and another member. */
  arm(now: number): void {
    const { config, members, timers } = this.#context;
    if (this.#intervalMs === 0 || config.gossipNodes === 0 || members.size < 2) return;
    const at = this.#nextRoundAt(now);
    if (at >= (this.#timer?.deadline ?? Number.POSITIVE_INFINITY)) return;
    timers.cancel(this.#timer);
    this.#timer = timers.set(at, (roundAt) => this.round(roundAt));
  }

  /** Infinity if nothing waits. */
  #nextRoundAt(now: number): number {
    const application = this.#application;
    if (application === 'unsent') return Math.max(now, this.#unsentAt);
    let at = Number.POSITIVE_INFINITY;
    if (application === 'retransmits') at = Math.max(now, this.#retransmitAt);
    if (application === 'unknown' || this.#context.broadcasts.size > 0) {
      at = Math.min(at, nextTick(now, this.#tickAt, this.#intervalMs));
    }
    return at;
  }

  round(now: number): void {
    if (this.#intervalMs === 0) return;
    this.#context.timers.cancel(this.#timer);
    this.#timer = undefined;
    this.#rounds += 1;
    const hasBurst = this.#outbox.hasBurst();
    const paced = this.#pacing.beginRound(this.#membership.updates, this.#application === 'unsent');
    if (paced && !hasBurst && !this.#isLeaving) this.#pacedRound(now, paced);
    else this.#fullRound(now, hasBurst);
  }

  /**
   * Sends the queued messages now to all live members, up to {@link MAX_FLUSH_TARGETS}. It is meant for a member that
   * stops: a few random targets could all be stopping too, and no later round would make up for that. G-82
   */
  flush(now: number): void {
    const { config, members, delegates, broadcasts } = this.#context;
    const queues = delegates.delegate?.broadcastQueues ?? [];
    const { ownEntry } = this.#membership;
    const hasNews = config.newsAtOnce && queues.some(({ size }) => size > 0);
    if (!hasNews && !(ownEntry?.state === 'left' && broadcasts.size > 0)) return;
    const targets = members.sample(
      MAX_FLUSH_TARGETS,
      (entry) => entry !== ownEntry && !isGone(entry.state),
    );
    this.#sendBurst(now, targets, this.#targets.substitutes(now, targets, true));
  }

  get #isLeaving(): boolean {
    return this.#intervalMs !== this.#context.config.gossipIntervalMs;
  }

  #pacedRound(now: number, targets: readonly MemberEntry[]): void {
    const substitutes = this.#targets.substitutes(now, targets, this.#application === 'unsent');
    if (this.#sendPackets(now, targets, substitutes) === 0) {
      this.#application = 'nothing';
      return;
    }
    if (this.#application === 'unsent')
      this.#unsentAt = now + PACED_INTERVALS.unsent * targets.length * this.#intervalMs;
    this.#application = 'retransmits';
    this.#retransmitAt = now + PACED_INTERVALS.retransmits * this.#intervalMs;
  }

  #fullRound(now: number, hasBurst: boolean): void {
    const isUrgent = hasBurst && this.#context.config.newsAtOnce;
    const hasUnsent = isUrgent || this.#application === 'unsent';
    if (hasUnsent) this.#application = 'retransmits';
    const targets = this.#targets.choose(now, isUrgent ? BURST_NEIGHBOURS : Number(hasUnsent));
    const hasNews = !hasBurst && this.#application === 'retransmits';
    const reliable = hasNews ? this.#targets.mostReliable(now, targets, hasUnsent) : undefined;
    const counted = reliable?.counted ?? targets;
    const wide = hasNews && this.#hasOwnNews ? this.#targets.widened(targets) : targets;
    const all = [
      ...wide,
      ...(reliable?.added ?? []),
      ...this.#targets.substitutes(now, targets, hasUnsent),
    ];
    const others = atOtherAddresses(all, counted);
    const served = hasBurst
      ? this.#sendBurst(now, targets, others)
      : this.#sendPackets(now, counted, others, reliable?.added !== undefined);
    if (hasNews && this.#hasOwnNews && served > 0) this.#resendIfLost(now, counted, all);
    this.#hasOwnNews = false;
    // Messages that are still queued after a burst may never have been sent, so they count as unsent.
    if (isUrgent) this.#application = 'unsent';
    if (served < counted.length) {
      this.#application = 'nothing';
      // Nothing was sent, so this round does not delay the next one.
      if (served === 0 && this.#context.broadcasts.size === 0) return;
    }
    this.#tickAt = now + this.#intervalMs;
    if (hasUnsent) this.#unsentAt = this.#tickAt;
    // A round for a new broadcast may run before the retransmissions are due, and carries them too. The next
    // retransmissions are then scheduled from that due time instead of from now, so that early rounds do not raise the
    // average rate of rounds.
    const dueAt = Math.min(Math.max(now, this.#retransmitAt), this.#tickAt);
    const intervals = this.#isLossless(targets) ? LOSSLESS_INTERVALS : 1;
    this.#retransmitAt = dueAt + intervals * this.#intervalMs;
  }

  /**
   * Sends the round's application messages to further members if most of its targets turn out to have vanished. This is
   * done only if the delegate sets `toleratesLoss`: such an application merges its messages, so a late copy cannot undo
   * a newer one. G-86
   */
  #resendIfLost(now: number, counted: readonly MemberEntry[], all: readonly MemberEntry[]): void {
    const { delegates, members } = this.#context;
    if (delegates.delegate?.toleratesLoss !== true || all.length >= members.live - 1) return;
    const resend = this.#outbox.resender();
    watchForLoss(this.#context, now, counted, (lostAt) => {
      for (const { identity } of this.#targets.besides(all, MAX_RESEND_TARGETS))
        resend(lostAt, identity);
    });
  }

  /**
   * Returns how many targets got something. `others` get a copy of the first packet.
   * @param isToAll whether the first packet goes to all members that packets reach
   */
  #sendPackets(
    now: number,
    targets: readonly MemberEntry[],
    others: readonly MemberEntry[],
    isToAll = false,
  ): number {
    let served = 0;
    for (const { identity } of targets) {
      const copyTo = served === 0 ? others.map((other) => other.identity) : [];
      if (!this.#outbox.sendBroadcasts(now, identity, copyTo, isToAll && served === 0)) break;
      served += 1;
    }
    return served;
  }

  #sendBurst(now: number, targets: readonly MemberEntry[], others: readonly MemberEntry[]): number {
    this.#outbox.sendBurst(
      now,
      targets.map(({ identity }) => identity),
      others.map(({ identity }) => identity),
    );
    return targets.length;
  }

  #isLossless(targets: readonly MemberEntry[]): boolean {
    const { heardAt } = this.#context;
    return (
      !this.#isLeaving &&
      targets.every(({ state, identity }) => state === 'alive' && heardAt(identity) !== undefined)
    );
  }
}

/**
 * Picks one of `members` for each address that no member of `served` has. After a crash loop, a process shares its
 * address with its predecessors, and should get each packet only once.
 */
function atOtherAddresses(
  members: readonly MemberEntry[],
  served: readonly MemberEntry[],
): readonly MemberEntry[] {
  const chosen = [...served];
  for (const member of members) {
    if (!chosen.some(({ identity }) => isSameAddress(identity.address, member.identity.address)))
      chosen.push(member);
  }
  return chosen.slice(served.length);
}
