/**
 * The suspicion timeout: how long a member has to refute a suspicion before it is declared dead. Each confirmation
 * shortens it.
 */
export interface SuspicionPlan {
  /**
   * How many confirmations reduce the timeout to `minMs`. A confirmation is an accusation by a further member, so the
   * first accusation does not count.
   */
  readonly confirmations: number;
  readonly minMs: number;
  readonly maxMs: number;
}

export interface SuspicionScale {
  readonly suspicionMult: number;
  readonly suspicionMaxTimeoutMult: number;
  readonly probeIntervalMs: number;
  /** Whether confirmations make a suspicion shorter, as in Lifeguard. False: it always takes `minMs`, as in SWIM. */
  readonly dynamic: boolean;
}

/**
 * Plans a suspicion in a cluster of `members`. `confirmers` is the number of members from which confirmations can be
 * expected: all of them as in Go's memberlist, or only the live ones with `suspicionCountsOnlyAlive`. G-7, G-48
 */
export function suspicionPlan(
  scale: SuspicionScale,
  members: number,
  confirmers: number,
): SuspicionPlan {
  const nodeScale = Math.max(1, Math.log10(Math.max(1, members)));
  const minMs = (scale.suspicionMult * Math.trunc(nodeScale * 1000) * scale.probeIntervalMs) / 1000;
  const wanted = scale.suspicionMult - 2;
  const reachable = scale.dynamic && confirmers - 2 >= wanted;
  return {
    confirmations: reachable ? Math.max(0, wanted) : 0,
    minMs,
    maxMs: scale.suspicionMaxTimeoutMult * minMs,
  };
}

/** The suspicion timeout after `count` confirmations, measured from the suspicion's start. G-7 */
export function suspicionTimeoutMs(plan: SuspicionPlan, count: number): number {
  if (plan.confirmations < 1) return plan.minMs;
  const fraction = Math.log(count + 1) / Math.log(plan.confirmations + 1);
  const maxS = plan.maxMs / 1000;
  const rawS = maxS - fraction * (maxS - plan.minMs / 1000);
  return Math.max(plan.minMs, Math.floor(1000 * rawS));
}

/** How many times a broadcast is sent in a cluster of `members`. G-16 */
export function retransmitLimit(retransmitFactor: number, members: number): number {
  return retransmitFactor * Math.ceil(Math.log10(members + 1));
}

/** With more members than this, the push/pull interval is longer. */
const PUSH_PULL_SCALE_THRESHOLD = 32;

/**
 * The push/pull interval in a cluster of `members`: `intervalMs` with up to 32 members, twice as long with up to 64,
 * three times as long with up to 128, and so on. G-9
 */
export function pushPullIntervalMs(intervalMs: number, members: number): number {
  if (members <= PUSH_PULL_SCALE_THRESHOLD) return intervalMs;
  const doublings = Math.ceil(Math.log2(members) - Math.log2(PUSH_PULL_SCALE_THRESHOLD));
  return intervalMs * (doublings + 1);
}

/** The next tick after `now`. Ticks come at `firstAt`, and every `intervalMs` after that. */
export function nextTick(now: number, firstAt: number, intervalMs: number): number {
  if (now < firstAt) return firstAt;
  const tick = firstAt + (Math.floor((now - firstAt) / intervalMs) + 1) * intervalMs;
  // Times are floating-point numbers, so rounding can make the quotient too small. The tick would then not be after
  // `now`.
  return tick > now ? tick : tick + intervalMs;
}
