import { rfc3339, UNSET_TIME } from '../lookup/ring-page.ts';
import type { PartitionRingDesc } from './desc.ts';
import { PartitionRing } from './partition-ring.ts';

/** One partition as the status page of dskit names its fields. */
export interface PartitionStatus {
  readonly id: number;
  /** True if some owners refer to this partition although the ring does not hold it. */
  readonly corrupted: boolean;
  /** Number of the state on the wire. */
  readonly state: number;
  /** RFC 3339 in UTC. */
  readonly state_timestamp: string;
  readonly owner_ids: readonly string[] | null;
  readonly tokens: readonly number[] | null;
  readonly state_change_locked: boolean;
}

/** The JSON of a partition ring's status page. Empty lists are `null`, as dskit writes them. */
export interface PartitionRingStatus {
  readonly partitions: readonly PartitionStatus[] | null;
}

/** What the status page of a partition ring shows, by ascending partition. */
export function partitionRingStatus(desc: PartitionRingDesc): PartitionRingStatus {
  const ring = new PartitionRing(desc);
  const ids = new Set([
    ...ring.partitions.map(({ id }) => id),
    ...ring.desc.owners.map(({ partitionId }) => partitionId),
  ]);
  const rows = [...ids].sort((a, b) => a - b).map((id) => statusOf(ring, id));
  return { partitions: orNull(rows) };
}

function statusOf(ring: PartitionRing, id: number): PartitionStatus {
  const partition = ring.desc.partition(id);
  return {
    id,
    corrupted: partition === undefined,
    state: partition?.stateCode ?? 0,
    state_timestamp: partition === undefined ? UNSET_TIME : rfc3339(partition.stateUnixS),
    owner_ids: orNull(ring.ownersOf(id).map((owner) => owner.toWellFormed())),
    tokens: orNull(Array.from(partition?.tokens ?? [])),
    state_change_locked: partition?.locked ?? false,
  };
}

function orNull<T>(list: readonly T[]): readonly T[] | null {
  return list.length === 0 ? null : list;
}
