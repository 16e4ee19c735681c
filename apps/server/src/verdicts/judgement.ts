import type { InstanceDesc } from '@ml/ring';
import type { RingInspection } from '@ml/ring/page';
import type { PartitionRing } from '@ml/ring/partition';
import type { ReadStates } from '../products/facts.ts';
import type { RingRules } from '../watch/ring-rules.ts';

/** A ring snapshot with its replication settings. */
export interface ReplicationSnapshot {
  readonly inspection: RingInspection;
  readonly unixMs: number;
  readonly rules: RingRules;
  /** The partition ring that {@link RingRules.partitions} names, if this node has it. */
  readonly partitions?: PartitionRing | undefined;
}

/** Names the instances that are down although their heartbeats are still recent. */
type IsDown = (id: string) => boolean;

/** Shares of all keys, from 0 to 1. All 0 in a ring without keys. */
export interface KeyVerdict {
  readonly keys: readonly [lost: number, enough: number, all: number];
  readonly holds: (id: string) => number;
  /** Further keys that would fail without an instance. */
  readonly lostWithout: (id: string) => number;
  readonly lostWithoutZone: (zone: string) => number;
}

/** Which keys work, as `Get` of dskit answers with the ring's operation and strategy. */
export function judgeKeys(ring: ReplicationSnapshot, isDown: IsDown): KeyVerdict {
  if (ring.rules.strategy.value === 'list') {
    return { keys: [0, 0, 0], holds: () => 0, lostWithout: () => 0, lostWithoutZone: () => 0 };
  }
  const writers = writersOf(ring);
  const health = writers.keyHealth(ring.unixMs, isDown);
  const hasNoWriter = writers.instances.length === 0 && ring.inspection.instances.length > 0;
  return {
    keys: hasNoWriter ? [1, 0, 0] : [health.lost, health.atQuorum, health.full],
    holds: (id) => health.holds[writers.desc.positionOf(id)] ?? 0,
    lostWithout: (id) => health.lostWithout[writers.desc.positionOf(id)] ?? 0,
    lostWithoutZone: (zone) => health.lostWithoutZone[writers.zones.indexOf(zone)] ?? 0,
  };
}

/** Whether queries work. Undefined if none depends on this ring, or its partition ring is missing. */
export function judgeQueries(ring: ReplicationSnapshot, isDown: IsDown): boolean | undefined {
  const { reads } = ring.rules;
  return reads && queriesOf(ring, reads, isDown)?.([]);
}

/** The instances and zones that can each restart now, one at a time. */
export function judgeRestarts(
  ring: ReplicationSnapshot,
  isDown: IsDown,
): { readonly instances: ReadonlySet<string>; readonly zones: readonly string[] } {
  const { inspection, unixMs, rules } = ring;
  const { instances } = inspection;
  const healthy = instances.filter(
    ({ id }, at) => inspection.isWritable(at, unixMs) && !isDown(id),
  );
  const isList = rules.strategy.value === 'list';
  const writers = writersOf(ring);
  const safety = isList ? undefined : writers.restartSafety(unixMs, isDown, rules.drains);
  // In a rollout, an instance that is LEAVING answers queries now, but will be down in a moment.
  const reads = rules.reads?.filter((state) => state !== 'LEAVING');
  const queries = reads && queriesOf(ring, reads, isDown);
  const canStop = (ids: readonly string[]): boolean =>
    ids.length < healthy.length && (reads === undefined || queries?.(ids) === true);
  const safe = new Set(
    healthy
      .map(({ id }) => id)
      .filter((id) => safety?.instances[writers.desc.positionOf(id)] !== 0 && canStop([id])),
  );
  const zones = rules.zones.value || rules.partitions !== undefined ? inspection.zones : [];
  return {
    instances: safe,
    zones: zones.filter((zone) => {
      const ids = healthy.filter((one) => one.zone === zone).map(({ id }) => id);
      const isWritten = safety?.zones[writers.zones.indexOf(zone)] !== 0;
      return zones.length > 1 && isWritten && ids.every((id) => safe.has(id)) && canStop(ids);
    }),
  };
}

/** Products that shard by tenant write to no read-only instance. */
function writersOf({ inspection, rules }: ReplicationSnapshot): RingInspection {
  return rules.shardSize === undefined ? inspection : inspection.shard('', 0);
}

/** Tells whether queries work with some more instances stopped. */
type Queries = (stopped: readonly string[]) => boolean;

function queriesOf(
  ring: ReplicationSnapshot,
  reads: ReadStates,
  isDown: IsDown,
): Queries | undefined {
  const { inspection, unixMs, rules, partitions } = ring;
  if (inspection.instances.length === 0) return undefined;
  const states: readonly string[] = reads;
  const answering = new Set(
    inspection.instances
      .filter(({ state }, at) => states.includes(state) && inspection.isFresh(at, unixMs))
      .map(({ id }) => id)
      .filter((id) => !isDown(id)),
  );
  if (rules.partitions === undefined) return instanceQueries(ring, answering);
  return partitions && partitionQueries(ring, partitions, answering);
}

/** As `GetReplicationSetsForOperation` of dskit: each partition that is read needs one owner. */
function partitionQueries(
  ring: ReplicationSnapshot,
  partitions: PartitionRing,
  answering: ReadonlySet<string>,
): Queries {
  const owners = partitions.partitions
    .filter(({ state, stateUnixS }) =>
      state === 'Pending'
        ? ring.rules.lookbackMs === undefined
        : state === 'Active' || isInLookback(ring, stateUnixS),
    )
    .map(({ id }) => partitions.ownersOf(id).filter((owner) => answering.has(owner)));
  return (stopped) =>
    owners.length > 0 && owners.every((ids) => ids.some((id) => !stopped.includes(id)));
}

/** As `GetReplicationSetForOperation` of dskit. */
function instanceQueries(ring: ReplicationSnapshot, answering: ReadonlySet<string>): Queries {
  const { inspection, rules } = ring;
  const asked = inspection.instances.filter(
    ({ readOnly, readOnlyUpdatedUnixS: since }) =>
      !readOnly || since <= 0 || isInLookback(ring, since),
  );
  if (asked.every(({ tokens }) => tokens.size === 0)) return () => false;
  const down = asked.filter(({ id }) => !answering.has(id));
  const byId = new Map(asked.map((one) => [one.id, one]));
  const failed = (stopped: readonly string[]): readonly InstanceDesc[] => [
    ...down,
    ...stopped.flatMap((id) => byId.get(id) ?? []),
  ];
  const zonesOf = (instances: readonly InstanceDesc[]): number =>
    new Set(instances.map(({ zone }) => zone)).size;
  const factor = rules.factor.value;
  if (rules.zones.value) {
    const tolerated = Math.floor(Math.min(zonesOf(asked), factor) / 2);
    return (stopped) => zonesOf(failed(stopped)) <= tolerated;
  }
  const required = Math.max(asked.length, factor) - Math.floor(factor / 2);
  return (stopped) => asked.length - failed(stopped).length >= required;
}

/** Whether queriers still read from a partition or instance that has taken no writes since `sinceUnixS`. */
function isInLookback(
  { rules: { lookbackMs }, unixMs }: ReplicationSnapshot,
  sinceUnixS: number,
): boolean {
  if (lookbackMs === undefined) return true;
  return lookbackMs > 0 && sinceUnixS >= Math.floor((unixMs - lookbackMs) / 1000);
}
