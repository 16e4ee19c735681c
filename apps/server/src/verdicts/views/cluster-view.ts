import { portOf } from '@ml/kv/internal';
import type { InstanceDesc } from '@ml/ring';
import { PartitionRingDesc, partitionRingCodec, partitionRingStatus } from '@ml/ring/partition';
import type { ClusterView, ProductView, RingSummary } from '../../contract/schema/cluster.ts';
import { identityOf } from '../../member/shared-settings.ts';
import type { ClusterWatch } from '../../watch/cluster-watch.ts';
import { actionOf } from '../action.ts';
import { availabilityOf, certainlyFails, fails, isBlind } from '../availability.ts';
import { causesOf } from '../causes.ts';
import { issuesOf } from '../issues.ts';
import { healthyOf, judgeKeys, judgePartitions, judgeSpare, shareOf } from '../judgement.ts';
import { productView } from '../product-view.ts';
import { probedRestarts, refusalWords } from '../restart/probed-restarts.ts';
import { conflictOf, productFails, unreadable } from '../ring-words.ts';
import { assumptionsOf, assumptionText, settingsOf } from '../settings-view.ts';
import { allRings, type ClusterSnapshot, countHealthy } from '../snapshot.ts';

/** The answer of `/cluster`. */
export function clusterView(snapshot: ClusterSnapshot): ClusterView {
  const { watch, ring, observed } = snapshot;
  const { inspection, unixMs, version } = observed;
  const [lost, atQuorum, full] = judgeKeys(snapshot.judged, snapshot.isDown).keys;
  const rings = allRings(snapshot);
  const { rules } = ring;
  const product = productView(watch, rings);
  const issues = issuesOf(snapshot);
  return {
    self: watch.kv.name,
    instance: watch.isMember ? watch.instanceNames.of(watch.kv.name) : undefined,
    mayHaveTasks: mayHaveTasks(snapshot),
    label: portOf(watch.kv).label,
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
      takesWrites: rules.takesWrites,
      settings: settingsOf(rules),
      version,
    },
    product,
    rings: rings.map(ringSummary),
    partitionRings: partitionRings(watch, rings),
    gossip: watch.gossip,
    total: inspection.instances.length,
    healthy: countHealthy(snapshot),
    keys: [shareOf(lost), shareOf(atQuorum), shareOf(full)],
    ...requestsOf(snapshot),
    assumed: assumptionText(assumptionsOf(snapshot)),
    safeToRestart: safeToRestart(snapshot, rings, product),
    issues,
    action: actionOf({ snapshot, rings, product, issues }),
  };
}

/** Neither a Grafana product nor ml-server runs tasks. Only a ring with ml-servers has an HTTP endpoint. */
function mayHaveTasks({ ring: { rules }, observed, members }: ClusterSnapshot): boolean {
  const isProgram = ({ id }: InstanceDesc): boolean => {
    const member = members.get(id)?.member;
    return member !== undefined && identityOf(member) === undefined;
  };
  if (rules.product !== undefined) return false;
  return rules.http === undefined || observed.inspection.instances.some(isProgram);
}

/** The verdict on requests, and what explains it. */
function requestsOf(snapshot: ClusterSnapshot): Partial<ClusterView> {
  const { judged, observed, isDown, mayBeDown } = snapshot;
  const { instances } = observed.inspection;
  const now = availabilityOf(snapshot, isDown);
  const ids = instances
    .filter(
      ({ id }, at) =>
        mayBeDown(id) && !isDown(id) && observed.inspection.isFresh(at, observed.unixMs),
    )
    .map(({ id }) => id);
  const { outage: _, ...ifDown } = ids.length > 0 ? availabilityOf(snapshot, mayBeDown) : now;
  return {
    ...now,
    blind: isBlind(snapshot),
    failingSince: observed.isNow && fails(now) ? failingSince(snapshot) : undefined,
    ifDown: ids.length > 0 ? { ids, ...ifDown } : undefined,
    spare: instances.length > 0 ? judgeSpare(judged, mayBeDown) : undefined,
    causes: causesOf(snapshot, now),
    partitions: judgePartitions(judged, isDown),
  };
}

/** In a crash loop, the ring's latest failure continues an outage that began earlier. */
function failingSince({
  watch,
  ring: { failure, name },
}: ClusterSnapshot): ClusterView['failingSince'] {
  if (failure === undefined || failure === 'none') return undefined;
  const starts = [watch.verdicts.writes, watch.verdicts.queries].flatMap(({ outage, periods }) =>
    outage?.causes.some((part) => part.name === name)
      ? { t: outage.from, orEarlier: outage === periods[0] }
      : [],
  );
  return [{ t: failure.sinceUnixMs, orEarlier: !failure.sawStart }, ...starts].sort(
    (a, b) => a.t - b.t,
  )[0];
}

function ringSummary(snapshot: ClusterSnapshot): RingSummary {
  const { name, key } = snapshot.ring;
  return {
    name,
    key,
    host: snapshot.ring.rules.host,
    total: snapshot.observed.inspection.instances.length,
    healthy: countHealthy(snapshot),
    failing: certainlyFails(snapshot, availabilityOf(snapshot, snapshot.isDown)),
  };
}

function partitionRings(
  { kv }: ClusterWatch,
  rings: readonly ClusterSnapshot[],
): ClusterView['partitionRings'] {
  return portOf(kv)
    .keysOf(partitionRingCodec)
    .flatMap((key) => {
      const value = portOf(kv).entry(key)?.value;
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

function safeToRestart(
  snapshot: ClusterSnapshot,
  rings: readonly ClusterSnapshot[],
  product: ProductView,
): ClusterView['safeToRestart'] {
  const restarts = probedRestarts(snapshot, rings);
  const { lostWithout, lostWithoutZone } = judgeKeys(snapshot.judged, snapshot.mayBeDown);
  const { inspection } = snapshot.observed;
  const losses =
    snapshot.ring.rules.zones.value && inspection.zones.length > 1
      ? inspection.zones.map(lostWithoutZone)
      : inspection.instances.map(({ id }) => lostWithout(id));
  const otherwiseLost = shareOf(Math.max(0, ...losses));
  const healthy = healthyOf(snapshot.judged, snapshot.isDown);
  const safe = healthy.filter(({ id }) => restarts.allows(id));
  const [first] = safe.length === 0 ? healthy : [];
  const reason = first && refusalWords(restarts.refusalOf({ ids: [first.id] }), snapshot);
  const mayFail = conflictOf(product) !== undefined && !productFails(product);
  const unknown =
    restarts.unknown?.reason ?? (mayFail ? 'requests may be failing already' : undefined);
  return { zones: restarts.zones(), instances: safe.length, unknown, reason, otherwiseLost };
}
