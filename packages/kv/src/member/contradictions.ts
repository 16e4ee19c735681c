import { type GossipConfig, gossipPresets } from '@ml/gossip';
import { withoutUndefined } from '@ml/runtime/internal';
import { KvOptionsError } from '../errors.ts';
import { type AllKvSettings, allKvDefaults, type MemberlistKvOptions } from './options.ts';

type Settings = Required<AllKvSettings> & { readonly gossip: GossipConfig };

/** Whether some settings contradict each other, and the message. The message must suit options, flags and YAML keys alike. */
type Rule = readonly [applies: (settings: Settings) => boolean, message: string];

/** Contradictions that at worst cost time. */
const WARNINGS: readonly Rule[] = [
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
    ({ gossip }) => gossip.probeIntervalMs > 0 && gossip.probeTimeoutMs >= gossip.probeIntervalMs,
    'the probe timeout leaves no time for indirect pings: set it below the probe interval',
  ],
];

/** Contradictions with which members give wrong answers. */
const FAULTS: readonly Rule[] = [
  [
    ({ tombstoneTimeoutMs, gossip }) =>
      tombstoneTimeoutMs > 0 && tombstoneTimeoutMs < gossip.pushPullIntervalMs,
    'tombstones expire before the next push/pull, so removed entries can come back: set the option tombstoneTimeoutMs to several push/pull intervals',
  ],
  [
    ({ gossip }) => gossip.gossipIntervalMs === 0 && gossip.pushPullIntervalMs === 0,
    'gossip and push/pulls are both off, so members do not converge: set one of the intervals',
  ],
];

type Given = Pick<MemberlistKvOptions, Exclude<keyof AllKvSettings, 'join'> | 'gossip'> & {
  readonly join?: string | readonly string[] | undefined;
};

/** A message, as `cause: remedy`, for each contradiction in these settings. */
export function kvContradictions(given: Given): readonly string[] {
  return messagesOf([...FAULTS, ...WARNINGS], given);
}

/**
 * Refuses the settings in `FAULTS`. It is for `joinKv()`. The store itself only warns of them, since dskit accepts
 * these settings: `ml-server` can inherit them from a Grafana product's configuration, and a simulated scenario may
 * test them.
 * @throws {KvOptionsError} for a contradiction with which members give wrong answers
 */
export function refuseContradictions(given: Given): void {
  const [fault] = messagesOf(FAULTS, given);
  if (fault !== undefined) throw new KvOptionsError(fault);
}

function messagesOf(rules: readonly Rule[], given: Given): readonly string[] {
  const gossip = { ...gossipPresets.dskit, ...withoutUndefined(given.gossip ?? {}) };
  const settings = {
    ...allKvDefaults,
    ...withoutUndefined(given),
    join: [given.join ?? []].flat(),
    gossip,
  };
  return rules.filter(([applies]) => applies(settings)).map(([, message]) => message);
}
