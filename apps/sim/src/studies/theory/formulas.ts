import { assert } from '@ml/runtime';

/** The settings that the formulas need. Every GossipConfig has them. */
export interface DetectorSettings {
  readonly probeIntervalMs: number;
  readonly suspicionMult: number;
  readonly suspicionMaxTimeoutMult: number;
}

/**
 * Mean number of periods until some member probes a crashed one, when all probe at the same moment and pick their targets
 * at random: 1 / (1 − (1 − 1/(n−1))^(n−1)), with the limit e/(e−1). SWIM §3.1. `members` includes the crashed one.
 */
export function firstProbePeriods(members: number): number {
  return 1 / (1 - (1 - 1 / (members - 1)) ** (members - 1));
}

/**
 * The same when each member probes the others in turn, in random order. SWIM §4.3. Each member reaches the crashed one
 * after 1 to n−1 periods, all equally likely, and the first of n−1 members counts.
 */
export function firstRoundRobinPeriods(members: number): number {
  const others = members - 1;
  let periods = 0;
  for (let k = 0; k < others; k++) periods += (1 - k / others) ** others;
  return periods;
}

/**
 * Mean time until some member probes a crashed one, in milliseconds, when rounds have random phases. It is the smallest of
 * n−1 times that are uniform between 0 and (n−1)·T, so T·(n−1)/n.
 */
export function firstProbeMs(members: number, probeIntervalMs: number): number {
  return (probeIntervalMs * (members - 1)) / members;
}

/** The quantile `share` of the time until that probe. */
function firstProbeQuantileMs(members: number, probeIntervalMs: number, share: number): number {
  const others = members - 1;
  return probeIntervalMs * others * (1 - (1 - share) ** (1 / others));
}

/** The shortest suspicion, in milliseconds: mult · max(1, log10 n) · T, with three digits of the logarithm. G-7 */
function shortestSuspicionMs(settings: DetectorSettings, members: number): number {
  const scale = Math.trunc(1000 * Math.max(1, Math.log10(members))) / 1000;
  return settings.suspicionMult * scale * settings.probeIntervalMs;
}

/**
 * Length of a suspicion that `confirmations` members have confirmed. It falls with their logarithm, from β times the
 * shortest suspicion to the shortest. Lifeguard §IV-B with K = mult − 2, as in memberlist.
 */
export function suspicionMs(
  settings: DetectorSettings,
  members: number,
  confirmations: number,
): number {
  const min = shortestSuspicionMs(settings, members);
  const wanted = settings.suspicionMult - 2;
  if (wanted < 1 || members - 2 < wanted) return min;
  const max = settings.suspicionMaxTimeoutMult * min;
  const fraction = Math.log(confirmations + 1) / Math.log(wanted + 1);
  return Math.max(min, max - fraction * (max - min));
}

/**
 * Mean time from a crash until the first member declares the crashed one dead: first probe, probe interval, shortest
 * suspicion.
 */
export function crashToDeadMs(settings: DetectorSettings, members: number): number {
  const { probeIntervalMs } = settings;
  return (
    firstProbeMs(members, probeIntervalMs) +
    probeIntervalMs +
    shortestSuspicionMs(settings, members)
  );
}

/** The quantile `share` of the time from a crash until the first member declares the crashed one dead. */
export function crashToDeadQuantileMs(
  settings: DetectorSettings,
  members: number,
  share: number,
): number {
  const { probeIntervalMs } = settings;
  const probe = firstProbeQuantileMs(members, probeIntervalMs, share);
  return probe + probeIntervalMs + shortestSuspicionMs(settings, members);
}

/**
 * Time until a share of members knows a broadcast that one member has, when rounds have random phases. The share follows a
 * logistic curve, as each member that has the broadcast tells `fanout` others in each interval.
 */
export function informedAfterMs(options: {
  readonly members: number;
  readonly fanout: number;
  readonly intervalMs: number;
  readonly share: number;
}): number {
  const { members, fanout, intervalMs, share } = options;
  assert(share > 0 && share < 1, `${share} is not a share between 0 and 1`);
  return (intervalMs / fanout) * Math.log(((members - 1) * share) / (1 - share));
}

/**
 * Number of members that know a broadcast after some rounds, when all gossip at the same moment. At first it grows by the
 * factor 1 + fanout. Later, a member is missed by all x others that know it with probability e^(−fanout·x/n).
 */
export function informedAfterRounds(members: number, fanout: number, rounds: number): number {
  let informed = 1;
  for (let round = 0; round < rounds; round++) {
    informed += (members - informed) * (1 - Math.exp((-fanout * informed) / (members - 1)));
  }
  return informed;
}

/**
 * Probability that a probe of a live member fails: a message of the direct ping is lost, and one of the four messages of
 * each indirect ping. SWIM §3.1, with all members up.
 */
export function probeFailure(loss: number, helpers: number): number {
  const arrives = 1 - loss;
  return (1 - arrives ** 2) * (1 - arrives ** 4) ** helpers;
}

/** How often each member sends a broadcast: mult · ceil(log10(n + 1)). G-16 */
export function transmissions(retransmitFactor: number, members: number): number {
  return retransmitFactor * Math.ceil(Math.log10(members + 1));
}

/** Time between two push/pulls of a member. It grows by one interval with each doubling beyond 32 members. G-9 */
export function exchangeIntervalMs(intervalMs: number, members: number): number {
  return members <= 32 ? intervalMs : intervalMs * (Math.ceil(Math.log2(members) - 5) + 1);
}
