import type { Clock } from '@ml/runtime';
import { checkOptions } from '@ml/runtime/internal';
import { EmptyRingError } from '../lookup/errors.ts';
import type { Operation } from '../lookup/operation.ts';
import type { ReplicationSet } from '../lookup/replication-set.ts';
import { InstanceDesc, isHeartbeatFresh } from '../model/instance.ts';
import type { ReadRing } from '../reader/read-ring.ts';
import type { BatchRing } from '../request/batch.ts';
import { NoHealthyOwnerError, UnknownPartitionError } from './errors.ts';
import type { PartitionRing } from './partition-ring.ts';

/** How the health of owners is determined. */
export interface OwnersOptions {
  /** The ring of the instances that own the partitions. */
  readonly instances: Pick<ReadRing, 'instance'>;
  readonly operation: Operation;
  /** An instance whose heartbeat is older is not healthy, in milliseconds; 0 disables the check. */
  readonly heartbeatTimeoutMs: number;
  readonly clock: Clock;
}

/**
 * The instances to query for all data of a partition ring, or of a shard of it: for each partition its healthy owners.
 * In each set, all zones but one may fail. As `PartitionInstanceRing.GetReplicationSetsForOperation` in dskit.
 * @throws {EmptyRingError} when there are no partitions
 * @throws {NoHealthyOwnerError} for the first partition without a healthy owner
 */
export function replicationSetsForPartitions(
  ring: PartitionRing,
  options: OwnersOptions,
): readonly ReplicationSet[] {
  if (ring.partitions.length === 0) throw new EmptyRingError();
  return ring.partitions.map(({ id }) => {
    const owners = ring.ownersOf(id);
    return setOf(healthy(owners, options), { partitionId: id, owners });
  });
}

/**
 * The instances to query for one partition, in a ring whose instances may own several: one from each zone. Within a
 * zone, an instance that takes writes is preferred to a read-only one, and then the instance with the highest number at
 * the end of its id.
 * @throws {UnknownPartitionError | NoHealthyOwnerError}
 */
export function replicationSetForPartition(
  ring: PartitionRing,
  partitionId: number,
  options: OwnersOptions,
): ReplicationSet {
  if (ring.desc.partition(partitionId) === undefined) throw new UnknownPartitionError(partitionId);
  const owners = ring.ownersOf(partitionId).map(withoutPartition);
  return setOf(onePerZone(healthy(owners, options)), { partitionId, owners });
}

/**
 * A partition ring for `doBatch`. Each key has one replica, its active partition. The "instances" that the send function
 * gets are partitions: id and address are the partition's number in decimal.
 */
export function partitionBatchRing(ring: PartitionRing): BatchRing {
  const byId = new Map(
    ring.activePartitionIds.map((id) => [
      id,
      InstanceDesc.of({ id: String(id), addr: String(id), state: 'ACTIVE' }),
    ]),
  );
  return {
    instances: Array.from(byId.values()),
    get: (key) => {
      const instance = byId.get(ring.activePartitionForKey(key));
      return {
        instances: instance === undefined ? [] : [instance],
        maxErrors: 0,
        maxUnavailableZones: 0,
        zoneAwarenessEnabled: false,
      };
    },
  };
}

/** The instance of an owner that is called `<instance>/<partition>`. */
function withoutPartition(ownerId: string): string {
  const slash = ownerId.lastIndexOf('/');
  return slash < 0 ? ownerId : ownerId.slice(0, slash);
}

function healthy(ids: readonly string[], options: OwnersOptions): readonly InstanceDesc[] {
  checkOptions('replication set of a partition', options, {
    instances: true,
    operation: true,
    heartbeatTimeoutMs: true,
    clock: true,
  });
  const { instances, operation, heartbeatTimeoutMs, clock } = options;
  const nowUnixMs = clock.unixMs();
  return ids
    .flatMap((id) => instances.instance(id) ?? [])
    .filter(
      (instance) =>
        operation.acceptsInstance(instance) &&
        isHeartbeatFresh(instance, nowUnixMs, heartbeatTimeoutMs),
    );
}

function setOf(
  instances: readonly InstanceDesc[],
  of: { readonly partitionId: number; readonly owners: readonly string[] },
): ReplicationSet {
  if (instances.length === 0) throw new NoHealthyOwnerError(of.partitionId, of.owners);
  const zones = new Set(instances.map(({ zone }) => zone)).size;
  return { instances, maxErrors: 0, maxUnavailableZones: zones - 1, zoneAwarenessEnabled: true };
}

function onePerZone(instances: readonly InstanceDesc[]): readonly InstanceDesc[] {
  const best = new Map<string, InstanceDesc>();
  for (const instance of instances) {
    const known = best.get(instance.zone);
    if (known === undefined || !isBetter(known, instance)) best.set(instance.zone, instance);
  }
  return Array.from(best.values());
}

/** Whether `known` is better than `other`, which comes later in the list. */
function isBetter(known: InstanceDesc, other: InstanceDesc): boolean {
  if (known.readOnly !== other.readOnly) return !known.readOnly;
  return numberOf(known.id) > numberOf(other.id);
}

/** The number at the end of an id. An id without one counts as the highest. */
function numberOf(id: string): number {
  const digits = /[0-9]+$/.exec(id)?.[0];
  return digits === undefined ? Number.POSITIVE_INFINITY : Number(digits);
}
