import type { CoreContext } from './context.ts';
import type { Membership } from './membership.ts';
import type { TimerRow } from './timer-table.ts';
import { ZoneRouter } from './zone-router.ts';

/** Two or more members that appear within this time may be the other side of a partition. */
const MERGE_MS = 5000;
/** A member that started less than this long ago needs no repair: it has just copied the state in its join. */
const NEWCOMER_MS = 30_000;
/** The push/pull waits until no member has appeared for this many gossip intervals, so that a single push/pull is enough. */
const QUIET_INTERVALS = 3;

/**
 * Starts a push/pull with a new neighbour after the sides of a partition have met. Alive messages are passed along a
 * cycle of *neighbours* (see `GossipTargets.choose`), which each member computes from its own member list. While those
 * lists still differ, the cycle has gaps and a message can miss a member. Without this repair, that member would wait
 * for its next scheduled push/pull. G-91
 */
export class MergeRepair {
  readonly #context: CoreContext;
  readonly #membership: Membership;
  readonly #router: ZoneRouter;
  /** Element `i` is the time at which the number of live members last grew to `i + 1`. */
  readonly #reachedAt: number[] = [];
  /** A neighbour counts as new if it became alive at or after this time. */
  #newSince = 0;
  #timer: TimerRow | undefined;

  constructor(context: CoreContext, membership: Membership) {
    this.#context = context;
    this.#membership = membership;
    this.#router = new ZoneRouter(context);
  }

  /**
   * Schedules a push/pull if several members have just appeared. Call it after each turn of the core, including the
   * first.
   */
  arm(now: number): void {
    const { config, members, timers } = this.#context;
    const reachedAt = this.#reachedAt;
    if (reachedAt.length > members.live) reachedAt.length = members.live;
    if (reachedAt.length === members.live) return;
    while (reachedAt.length < members.live) reachedAt.push(now);
    const [startedAt = now] = reachedAt;
    const isMerge = now - (reachedAt.at(-2) ?? startedAt) <= MERGE_MS;
    if (!isMerge || now - startedAt <= NEWCOMER_MS) return;
    if (!config.newsAtOnce || config.pushPullIntervalMs === 0) return;
    if (this.#timer === undefined) this.#newSince = Math.max(this.#newSince, now - MERGE_MS);
    timers.cancel(this.#timer);
    const quietAt = now + QUIET_INTERVALS * config.gossipIntervalMs;
    this.#timer = timers.set(quietAt, (at) => this.#exchange(at));
  }

  #exchange(now: number): void {
    const { members, emit } = this.#context;
    const { ownEntry } = this.#membership;
    const next = ownEntry && members.after(ownEntry, this.#router.route().isNear);
    // Only a new neighbour gets a push/pull. Otherwise every member would send its state whenever two other members
    // start together.
    if (next && next !== ownEntry && next.state === 'alive' && next.changedAt >= this.#newSince)
      emit({ type: 'pushPull', to: [next.identity.address] });
    this.#newSince = now;
    this.#timer = undefined;
  }
}
