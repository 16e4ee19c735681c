import { PartitionRingDesc, partitionRingCodec, partitionRingStatus } from '@ml/ring/partition';
import type { ClusterView, RingSummary } from '../contract/schema/cluster.ts';
import type { ClusterWatch } from '../watch/cluster-watch.ts';
import { shareOf } from './instance-view.ts';
import { issuesOf } from './issues.ts';
import { judgeKeys, judgeQueries } from './judgement.ts';
import { restartsOf } from './restart.ts';
import { assumptionsOf, assumptionText, settingsOf } from './settings-view.ts';
import { type ClusterSnapshot, countHealthy, snapshotOf } from './snapshot.ts';

/** The answer of `/cluster`. */
export function clusterView(snapshot: ClusterSnapshot): ClusterView {
  const { watch, ring, observed } = snapshot;
  const { inspection, unixMs, version } = observed;
  const [lost, atQuorum, full] = judgeKeys(snapshot.judged, snapshot.isDown).keys;
  const queries = judgeQueries(snapshot.judged, snapshot.isDown);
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
      settings: settingsOf(rules),
      version,
    },
    rings: ringSummaries(snapshot),
    partitionRings: partitionRings(watch),
    total: inspection.instances.length,
    healthy: countHealthy(snapshot),
    keys: [shareOf(lost), shareOf(atQuorum), shareOf(full)],
    queries: queries === undefined ? undefined : queries ? 'work' : 'fail',
    assumed: assumptionText(assumptionsOf(snapshot)),
    safeToRestart: safeToRestart(snapshot),
    issues: issuesOf(snapshot),
  };
}

function ringSummaries({ watch, observed, everyone }: ClusterSnapshot): readonly RingSummary[] {
  return watch.rings.flatMap((ring) => {
    const { name, key } = ring;
    const then = observed.isNow ? ring.now(observed.unixMs) : ring.at(observed.unixMs);
    if (then === undefined) return [];
    const snapshot = snapshotOf(watch, ring, then, everyone);
    return [
      { name, key, total: then.inspection.instances.length, healthy: countHealthy(snapshot) },
    ];
  });
}

function partitionRings({ cluster: { kv } }: ClusterWatch): ClusterView['partitionRings'] {
  return kv.keysOf(partitionRingCodec).flatMap((key) => {
    const value = kv.entry(key)?.value;
    if (!(value instanceof PartitionRingDesc)) return [];
    const partitions = partitionRingStatus(value).partitions ?? [];
    const active = partitions.filter(({ id }) => value.partition(id)?.state === 'Active').length;
    return [{ key, partitions: partitions.length, active }];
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
