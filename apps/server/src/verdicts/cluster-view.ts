import { PartitionRingDesc, partitionRingCodec, partitionRingStatus } from '@ml/ring/partition';
import type { ClusterView, RingSummary } from '../contract/schema/cluster.ts';
import type { ClusterWatch } from '../watch/cluster-watch.ts';
import { shareOf } from './instance-view.ts';
import { issuesOf } from './issues.ts';
import { judgeKeys, judgeQueries } from './judgement.ts';
import { restartsOf } from './restart.ts';
import { countHealthy, type Scene, sceneOf } from './scene.ts';
import { assumptionsOf, assumptionText, settingsOf } from './settings-view.ts';

/** The answer of `/cluster`. */
export function clusterView(scene: Scene): ClusterView {
  const { watch, ring, moment } = scene;
  const { inspection, unixMs, version } = moment;
  const [lost, atQuorum, full] = judgeKeys(scene.judged, scene.isDown).keys;
  const queries = judgeQueries(scene.judged, scene.isDown);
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
    rings: ringSummaries(scene),
    partitionRings: partitionRings(watch),
    total: inspection.instances.length,
    healthy: countHealthy(scene),
    keys: [shareOf(lost), shareOf(atQuorum), shareOf(full)],
    queries: queries === undefined ? undefined : queries ? 'work' : 'fail',
    assumed: assumptionText(assumptionsOf(scene)),
    safeToRestart: safeToRestart(scene),
    issues: issuesOf(scene),
  };
}

function ringSummaries({ watch, moment, everyone }: Scene): readonly RingSummary[] {
  return watch.rings.flatMap((ring) => {
    const { name, key } = ring;
    const then = moment.isNow ? ring.now(moment.unixMs) : ring.at(moment.unixMs);
    if (then === undefined) return [];
    const scene = sceneOf(watch, ring, then, everyone);
    return [{ name, key, total: then.inspection.instances.length, healthy: countHealthy(scene) }];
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

function safeToRestart(scene: Scene): ClusterView['safeToRestart'] {
  const { zones, instances, unknown } = restartsOf(scene);
  const { lostWithout, lostWithoutZone } = judgeKeys(scene.judged, scene.mayBeDown);
  const { inspection } = scene.moment;
  const losses =
    scene.ring.rules.zones.value && inspection.zones.length > 1
      ? inspection.zones.map(lostWithoutZone)
      : inspection.instances.map(({ id }) => lostWithout(id));
  const otherwiseLost = shareOf(Math.max(0, ...losses));
  return { zones, instances: instances.size, unknown, otherwiseLost };
}
