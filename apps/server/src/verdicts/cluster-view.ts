import { PartitionRingDesc, partitionRingCodec, partitionRingStatus } from '@ml/ring/partition';
import type { ClusterView, RingSummary } from '../contract/schema.ts';
import type { ClusterWatch } from '../watch/cluster-watch.ts';
import { shareOf } from './instance-view.ts';
import { issuesOf } from './issues.ts';
import { countHealthy, isHealthy, type Scene, sceneOf } from './scene.ts';

/** The answer of `/cluster`. */
export function clusterView(scene: Scene): ClusterView {
  const { watch, ring, moment } = scene;
  const { inspection, unixMs, version } = moment;
  const { lost, atQuorum, full } = inspection.keyHealth(unixMs, scene.isDown);
  const { config } = ring;
  return {
    self: watch.cluster.kv.name,
    instance: watch.ownId,
    label: watch.cluster.kv.label,
    now: unixMs,
    startedAt: watch.startUnixMs,
    ring: {
      name: ring.name,
      key: ring.key,
      rf: config.replicationFactor,
      needed: inspection.needed,
      zoneAware: config.zoneAwarenessEnabled,
      zones: inspection.zones,
      heartbeatTimeoutMs: config.heartbeatTimeoutMs,
      heartbeatPeriodMs: config.heartbeatPeriodMs,
      version,
    },
    rings: ringSummaries(scene),
    partitionRings: partitionRings(watch),
    total: inspection.instances.length,
    healthy: countHealthy(scene),
    keys: [shareOf(lost), shareOf(atQuorum), shareOf(full)],
    safeToRestart: safeToRestart(scene),
    issues: issuesOf(scene),
  };
}

function ringSummaries({ watch, moment, members }: Scene): readonly RingSummary[] {
  return watch.rings.flatMap((ring) => {
    const { name, key } = ring;
    const then = moment.isNow ? ring.now(moment.unixMs) : ring.at(moment.unixMs);
    if (then === undefined) return [];
    const scene = sceneOf(watch, ring, then, members);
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

/**
 * What may go down without a further key being lost. Suspected instances count as down. Zones count only where each key has
 * its replicas in different ones.
 */
function safeToRestart(now: Scene): ClusterView['safeToRestart'] {
  const scene = { ...now, isDown: now.mayBeDown };
  const { inspection, unixMs } = scene.moment;
  const { lostWithout, lostWithoutZone } = inspection.keyHealth(unixMs, scene.isDown);
  const zones = inspection.zones.map((zone, i) => ({ zone, lost: lostWithoutZone[i] ?? 0 }));
  const hasZones = scene.ring.config.zoneAwarenessEnabled && zones.length > 1;
  const healthy = [...lostWithout].filter((_, position) => isHealthy(scene, position));
  return {
    zones: hasZones ? zones.flatMap(({ zone, lost }) => (lost === 0 ? [zone] : [])) : [],
    instances: healthy.filter((lost) => lost === 0).length,
    otherwiseLost: shareOf(Math.max(0, ...(hasZones ? zones.map(({ lost }) => lost) : healthy))),
  };
}
