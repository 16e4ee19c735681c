import { PartitionRingDesc, partitionRingCodec, partitionRingStatus } from '@ml/ring/partition';
import type { ClusterView, RingSummary } from '../contract/schema/cluster.ts';
import type { ClusterWatch } from '../watch/cluster-watch.ts';
import { availabilityOf, certainlyFails, fails, isBlind } from './availability.ts';
import { causesOf } from './causes.ts';
import { shareOf } from './instance-view.ts';
import { issuesOf } from './issues.ts';
import { judgeKeys, judgePartitions, judgeSpare } from './judgement.ts';
import { restartsOf } from './restart.ts';
import { unreadable } from './ring-words.ts';
import { assumptionsOf, assumptionText, settingsOf } from './settings-view.ts';
import { type ClusterSnapshot, countHealthy, snapshotOf } from './snapshot.ts';

/** The answer of `/cluster`. */
export function clusterView(snapshot: ClusterSnapshot): ClusterView {
  const { watch, ring, observed } = snapshot;
  const { inspection, unixMs, version } = observed;
  const [lost, atQuorum, full] = judgeKeys(snapshot.judged, snapshot.isDown).keys;
  const rings = allRings(snapshot);
  const { rules } = ring;
  return {
    self: watch.cluster.kv.name,
    instance: watch.ownId,
    label: watch.cluster.kv.label,
    now: unixMs,
    startedAt: watch.startUnixMs,
    ring: {
      name: ring.name,
      key: ring.key,
      rf: rules.factor.value,
      needed: inspection.needed,
      zoneAware: rules.zones.value,
      zones: inspection.zones,
      heartbeatTimeoutMs: rules.timeoutMs.value,
      heartbeatPeriodMs: rules.periodMs.value,
      product: rules.product,
      operation: rules.operation.value,
      strategy: rules.strategy.value,
      partitions: rules.partitions,
      writesToAny: rules.writesToAny,
      settings: settingsOf(rules),
      version,
    },
    rings: rings.map(ringSummary),
    partitionRings: partitionRings(watch, rings),
    gossip: watch.gossip,
    total: inspection.instances.length,
    healthy: countHealthy(snapshot),
    keys: [shareOf(lost), shareOf(atQuorum), shareOf(full)],
    ...requestsOf(snapshot),
    assumed: assumptionText(assumptionsOf(snapshot)),
    safeToRestart: safeToRestart(snapshot),
    issues: issuesOf(snapshot),
  };
}

/** The verdict on requests, and what explains it. */
function requestsOf(snapshot: ClusterSnapshot): Partial<ClusterView> {
  const { judged, observed, ring, isDown, mayBeDown } = snapshot;
  const { instances } = observed.inspection;
  const now = availabilityOf(snapshot, isDown);
  const ids = instances
    .filter(
      ({ id }, at) =>
        mayBeDown(id) && !isDown(id) && observed.inspection.isFresh(at, observed.unixMs),
    )
    .map(({ id }) => id);
  const { outage: _, ...ifDown } = ids.length > 0 ? availabilityOf(snapshot, mayBeDown) : now;
  const failure =
    observed.isNow && fails(now) && ring.failure !== 'none' ? ring.failure : undefined;
  return {
    ...now,
    blind: isBlind(snapshot),
    failingSince: failure && { t: failure.sinceUnixMs, orEarlier: !failure.sawStart },
    ifDown: ids.length > 0 ? { ids, ...ifDown } : undefined,
    spare: instances.length > 0 ? judgeSpare(judged, mayBeDown) : undefined,
    causes: causesOf(snapshot, now),
    partitions: judgePartitions(judged, isDown),
  };
}

/** All rings at the time of a snapshot. */
function allRings({ watch, observed, everyone }: ClusterSnapshot): readonly ClusterSnapshot[] {
  return watch.rings.flatMap((ring) => {
    const then = observed.isNow ? ring.now(observed.unixMs) : ring.at(observed.unixMs);
    return then === undefined ? [] : [snapshotOf(watch, ring, then, everyone)];
  });
}

function ringSummary(snapshot: ClusterSnapshot): RingSummary {
  const { name, key } = snapshot.ring;
  return {
    name,
    key,
    total: snapshot.observed.inspection.instances.length,
    healthy: countHealthy(snapshot),
    failing: certainlyFails(snapshot, availabilityOf(snapshot, snapshot.isDown)),
  };
}

function partitionRings(
  { cluster: { kv } }: ClusterWatch,
  rings: readonly ClusterSnapshot[],
): ClusterView['partitionRings'] {
  return kv.keysOf(partitionRingCodec).flatMap((key) => {
    const value = kv.entry(key)?.value;
    if (!(value instanceof PartitionRingDesc)) return [];
    const partitions = partitionRingStatus(value).partitions ?? [];
    const active = partitions.filter(({ id }) => value.partition(id)?.state === 'Active').length;
    const owners = rings.find(({ ring }) => ring.rules.partitions === key);
    const judged = owners && judgePartitions(owners.judged, owners.isDown);
    return [
      {
        key,
        partitions: partitions.length,
        active,
        unreadable: judged && unreadable(judged).length,
      },
    ];
  });
}

function safeToRestart(snapshot: ClusterSnapshot): ClusterView['safeToRestart'] {
  const { zones, instances, unknown } = restartsOf(snapshot);
  const { lostWithout, lostWithoutZone } = judgeKeys(snapshot.judged, snapshot.mayBeDown);
  const { inspection } = snapshot.observed;
  const losses =
    snapshot.ring.rules.zones.value && inspection.zones.length > 1
      ? inspection.zones.map(lostWithoutZone)
      : inspection.instances.map(({ id }) => lostWithout(id));
  const otherwiseLost = shareOf(Math.max(0, ...losses));
  return { zones, instances: instances.size, unknown, otherwiseLost };
}
