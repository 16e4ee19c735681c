import type { AllKvOptions } from './options.ts';

/** Whether some settings contradict each other, and the warning. It must suit options, flags and YAML keys alike. */
type Rule = readonly [applies: (options: AllKvOptions) => boolean, warning: string];

const RULES: readonly Rule[] = [
  [
    ({ minJoinBackoffMs, maxJoinBackoffMs }) => minJoinBackoffMs > maxJoinBackoffMs,
    'the minimum join backoff exceeds the maximum, which is used instead: raise the maximum',
  ],
  [
    ({ casMinBackoffMs, casMaxBackoffMs }) => casMinBackoffMs > casMaxBackoffMs,
    'the minimum CAS backoff exceeds the maximum, which is used instead: raise the maximum',
  ],
  [
    ({ abortIfJoinFails, maxJoinRetries }) => abortIfJoinFails && maxJoinRetries === 0,
    'a failed join is set to abort, but is retried forever: set the maximum of join retries above 0',
  ],
  [
    ({ rejoinSeeds, rejoinIntervalMs, rejoinMissingIntervalMs }) =>
      rejoinSeeds.length > 0 && rejoinIntervalMs === 0 && rejoinMissingIntervalMs === 0,
    'the rejoin seeds are never used: set a rejoin interval',
  ],
  [
    ({ tombstoneTimeoutMs, gossip }) =>
      tombstoneTimeoutMs > 0 && tombstoneTimeoutMs < gossip.pushPullIntervalMs,
    'tombstones expire before the next push/pull, so removed entries can come back: set their timeout (-memberlist.left-ingesters-timeout) to several push/pull intervals',
  ],
  [
    ({ gossip }) => gossip.gossipIntervalMs === 0 && gossip.pushPullIntervalMs === 0,
    'gossip and push/pulls are both off, so members do not converge: set one of the intervals',
  ],
  [
    ({ gossip }) => gossip.probeIntervalMs > 0 && gossip.probeTimeoutMs >= gossip.probeIntervalMs,
    'the probe timeout leaves no time for indirect pings: set it below the probe interval',
  ],
];

/** Warns of settings that contradict each other. Released programs run with them, so they are not refused. */
export function warnOfContradictions(options: AllKvOptions): void {
  for (const [applies, warning] of RULES) {
    if (applies(options)) options.runtime.log.warn({}, warning);
  }
}
