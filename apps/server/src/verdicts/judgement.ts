import type { InstanceDesc } from '@ml/ring';
import type { RingInspection } from '@ml/ring/internal/page';
import type { PartitionRing } from '@ml/ring/partition';
import type { PartitionView } from '../contract/schema/cluster.ts';
import type { ReadStates, Voters } from '../products/facts.ts';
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
export type IsDown = (id: string) => boolean;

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
  const { reads, needs } = ring.rules;
  if (ring.inspection.instances.length === 0) return undefined;
  if (needs?.queries === 'one') return healthyOf(ring, isDown).length > 0;
  if (needs?.queries === 'keys') return judgeKeys(ring, isDown).keys[0] === 0;
  const margin = reads && queriesOf(ring, reads, isDown)?.([]);
  return margin === undefined ? undefined : margin >= 0;
}

/** The share of writes that fail. Undefined if none depends on this ring, or they go to Kafka. */
export function judgeWrites(ring: ReplicationSnapshot, isDown: IsDown): number | undefined {
  const { rules, partitions } = ring;
  if (rules.writesToAny === true) return allAttemptsFail(ring, isDown);
  if (rules.strategy.value !== 'list')
    return rules.takesWrites === false ? undefined : judgeKeys(ring, isDown).keys[0];
  // Distributors pick an active partition before they write to Kafka.
  return partitions?.activePartitionIds.length === 0 ? 1 : undefined;
}

/** The instances that are down, but still get writes because their heartbeats have not timed out. */
function countUndetected(ring: ReplicationSnapshot, isDown: IsDown): number {
  return healthyOf(ring, () => false).length - healthyOf(ring, isDown).length;
}

/** The probability that a write draws only instances that are down. Their order is pseudo-random, without repeats. */
function allAttemptsFail(ring: ReplicationSnapshot, isDown: IsDown): number {
  const { writeAttempts } = ring.rules;
  const up = healthyOf(ring, isDown).length;
  if (up === 0 || writeAttempts === undefined) return Number(up === 0);
  const down = countUndetected(ring, isDown);
  if (down < writeAttempts) return 0;
  let share = 1;
  for (let tried = 0; tried < writeAttempts; tried++) share *= (down - tried) / (up + down - tried);
  return share;
}

/** Rounds off the floating-point error that a summed share has accumulated. */
export function shareOf(sum: number): number {
  return Math.min(1, Math.round(sum * 1e9) / 1e9);
}

/** The majority of a Raft group. */
export function quorumOf({ count }: Pick<Voters, 'count'>): number {
  return Math.floor(count / 2) + 1;
}

/**
 * How many more instances the Raft group of a ring can lose. Below 0 if it may have no quorum, Infinity if there is none.
 * Gossip does not say which instances vote, so those beyond the number of voters count for nothing.
 */
export function voterMargin(ring: ReplicationSnapshot, isDown: IsDown, missing = 0): number {
  const voters = ring.rules.needs?.voters;
  if (voters === undefined) return Number.POSITIVE_INFINITY;
  const others = Math.max(0, ring.inspection.instances.length + missing - voters.count);
  return healthyOf(ring, isDown).length - others - quorumOf(voters);
}

/** How many more instances can be lost, whichever they are, with all writes and queries working. */
export function judgeSpare(ring: ReplicationSnapshot, isDown: IsDown): number {
  const { reads, strategy, writeAttempts } = ring.rules;
  const margins = [
    healthyOf(ring, isDown).length - 1,
    voterMargin(ring, isDown),
    ...(writeAttempts === undefined ? [] : [writeAttempts - 1 - countUndetected(ring, isDown)]),
    ...(strategy.value === 'list' ? [] : [keyMargin(ring, isDown)]),
    ...[(reads && queriesOf(ring, reads, isDown)?.([])) ?? []].flat(),
  ];
  return Math.max(0, Math.min(...margins));
}

/** The fewest healthy replicas that any key has beyond those it needs. */
function keyMargin(ring: ReplicationSnapshot, isDown: IsDown): number {
  const writers = writersOf(ring);
  const { lost, atQuorum, lostWithout } = writers.keyHealth(ring.unixMs, isDown);
  if (lost > 0 || lostWithout.some((share) => share > 0)) return 0;
  let margin = ring.rules.factor.value - writers.needed;
  if (margin <= 1 || (atQuorum === 0 && writers.instances.every(({ state }) => state === 'ACTIVE')))
    return margin;
  const down = writers.instances.map(({ id }) => isDown(id));
  for (const token of writers.tokenOwners.tokens) {
    const { needed, positions } = writers.writersOf(token, ring.unixMs);
    margin = Math.min(margin, positions.filter((at) => !down[at]).length - needed);
    if (margin <= 1) break;
  }
  return margin;
}

/** The instances that are ACTIVE, within the heartbeat timeout and not down. */
export function healthyOf(
  { inspection, unixMs }: ReplicationSnapshot,
  isDown: IsDown,
): readonly InstanceDesc[] {
  return inspection.instances.filter(
    ({ id }, at) => inspection.isWritable(at, unixMs) && !isDown(id),
  );
}

/** The instances and zones that can each restart now, one at a time. */
export function judgeRestarts(
  ring: ReplicationSnapshot,
  isDown: IsDown,
): { readonly instances: ReadonlySet<string>; readonly zones: readonly string[] } {
  const { inspection, unixMs, rules } = ring;
  const healthy = healthyOf(ring, isDown);
  const isList = rules.strategy.value === 'list';
  const writers = writersOf(ring);
  const safety = isList ? undefined : writers.restartSafety(unixMs, isDown, rules.drains);
  // In a rollout, an instance that is LEAVING answers queries now, but will be down in a moment.
  const reads = rules.reads?.filter((state) => state !== 'LEAVING');
  const queries = reads && queriesOf(ring, reads, isDown);
  const canStop = (ids: readonly string[]): boolean =>
    ids.length < healthy.length && (reads === undefined || (queries?.(ids) ?? -1) >= 0);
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

/** With some more instances stopped: how many further ones queries tolerate, whichever they are. Below 0 if they fail. */
type QueryMargin = (stopped: readonly string[]) => number;

function queriesOf(
  ring: ReplicationSnapshot,
  reads: ReadStates,
  isDown: IsDown,
): QueryMargin | undefined {
  const { inspection, rules, partitions } = ring;
  if (inspection.instances.length === 0) return undefined;
  const answering = answeringOf(ring, reads, isDown);
  if (rules.partitions === undefined) return instanceQueries(ring, answering);
  return partitions && partitionQueries(ring, answering);
}

function answeringOf(
  { inspection, unixMs }: ReplicationSnapshot,
  reads: readonly string[],
  isDown: IsDown,
): ReadonlySet<string> {
  return new Set(
    inspection.instances
      .filter(({ state }, at) => reads.includes(state) && inspection.isFresh(at, unixMs))
      .map(({ id }) => id)
      .filter((id) => !isDown(id)),
  );
}

/** The partitions that the ring's instances own. Undefined if this node has no such partition ring. */
export function judgePartitions(
  ring: ReplicationSnapshot,
  isDown: IsDown,
): readonly PartitionView[] | undefined {
  return ring.partitions && partitionViews(ring, answeringOf(ring, ring.rules.reads ?? [], isDown));
}

function partitionViews(
  ring: ReplicationSnapshot,
  answering: ReadonlySet<string>,
): readonly PartitionView[] {
  const { partitions, inspection, rules } = ring;
  if (partitions === undefined) return [];
  return partitions.partitions.map(({ id, state, stateUnixS }) => ({
    id,
    state,
    queried:
      state === 'Pending'
        ? rules.lookbackMs === undefined
        : state === 'Active' || isInLookback(ring, stateUnixS),
    owners: partitions.ownersOf(id).map((owner) => ({
      id: owner,
      zone: inspection.desc.get(owner)?.zone,
      healthy: answering.has(owner),
    })),
  }));
}

/** As `GetReplicationSetsForOperation` of dskit: each partition that is read needs one owner. */
function partitionQueries(ring: ReplicationSnapshot, answering: ReadonlySet<string>): QueryMargin {
  const queried = partitionViews(ring, answering).filter((partition) => partition.queried);
  return (stopped) => {
    const left = queried.map(
      ({ owners }) => owners.filter(({ id, healthy }) => healthy && !stopped.includes(id)).length,
    );
    return left.length === 0 ? -1 : Math.min(...left) - 1;
  };
}

/** As `GetReplicationSetForOperation` of dskit. */
function instanceQueries(ring: ReplicationSnapshot, answering: ReadonlySet<string>): QueryMargin {
  const { inspection, rules } = ring;
  const asked = inspection.instances.filter(
    ({ readOnly, readOnlyUpdatedUnixS: since }) =>
      !readOnly || since <= 0 || isInLookback(ring, since),
  );
  if (asked.every(({ tokens }) => tokens.size === 0)) return () => -1;
  const down = asked.filter(({ id }) => !answering.has(id));
  const up = new Map(asked.filter(({ id }) => answering.has(id)).map((one) => [one.id, one]));
  const failed = (stopped: readonly string[]): readonly InstanceDesc[] => [
    ...down,
    ...stopped.flatMap((id) => up.get(id) ?? []),
  ];
  const zonesOf = (instances: readonly InstanceDesc[]): number =>
    new Set(instances.map(({ zone }) => zone)).size;
  const factor = rules.factor.value;
  if (rules.zones.value) {
    const tolerated = Math.floor(Math.min(zonesOf(asked), factor) / 2);
    return (stopped) => tolerated - zonesOf(failed(stopped));
  }
  const required = Math.max(asked.length, factor) - Math.floor(factor / 2);
  return (stopped) => asked.length - failed(stopped).length - required;
}

/** Whether queriers still read from a partition or instance that has taken no writes since `sinceUnixS`. */
function isInLookback(
  { rules: { lookbackMs }, unixMs }: ReplicationSnapshot,
  sinceUnixS: number,
): boolean {
  if (lookbackMs === undefined) return true;
  return lookbackMs > 0 && sinceUnixS >= Math.floor((unixMs - lookbackMs) / 1000);
}
