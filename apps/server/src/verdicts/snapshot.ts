import type { ClusterWatch } from '../watch/cluster-watch.ts';
import {
  type MemberSnapshot,
  MembersByInstance,
  memberSnapshots,
} from '../watch/member-snapshots.ts';
import type { RingSnapshot, RingWatch } from '../watch/ring-watch.ts';
import type { ReplicationSnapshot } from './judgement.ts';

/** A snapshot of a ring and of the gossip members: the input of most verdicts. */
export interface ClusterSnapshot {
  readonly watch: ClusterWatch;
  readonly ring: RingWatch;
  readonly observed: RingSnapshot;
  readonly judged: ReplicationSnapshot;
  /** All members of the cluster. */
  readonly everyone: readonly MemberSnapshot[];
  readonly members: MembersByInstance;
  /** Whether gossip says that the member of an instance is gone. Heartbeats show it only after their timeout. */
  readonly isDown: (id: string) => boolean;
  /** Whether gossip says that it is gone, or suspects it. */
  readonly mayBeDown: (id: string) => boolean;
}

/** The members of the cluster at a point in time. Undefined: now. */
function membersAt(watch: ClusterWatch, atUnixMs?: number): readonly MemberSnapshot[] {
  return memberSnapshots(watch.members, watch.cluster.journal.entries(), atUnixMs);
}

/** A ring snapshot with its replication settings, without member states. */
export function replicationOf(
  watch: ClusterWatch,
  { rules }: RingWatch,
  { inspection, unixMs }: RingSnapshot,
): ReplicationSnapshot {
  const partitions =
    rules.partitions === undefined ? undefined : watch.partitionRing(rules.partitions);
  return { inspection, unixMs, rules, partitions };
}

export function snapshotOf(
  watch: ClusterWatch,
  ring: RingWatch,
  observed: RingSnapshot,
  everyone: readonly MemberSnapshot[] = membersAt(
    watch,
    observed.isNow ? undefined : observed.unixMs,
  ),
): ClusterSnapshot {
  const { inspection, unixMs } = observed;
  const members = new MembersByInstance(
    everyone,
    { key: ring.key, instances: inspection.instances },
    (position) => inspection.isFresh(position, unixMs),
  );
  const isDown = (id: string): boolean => {
    const state = members.get(id)?.state;
    return state === 'dead' || state === 'left';
  };
  const mayBeDown = (id: string): boolean => isDown(id) || members.get(id)?.state === 'suspect';
  return {
    watch,
    ring,
    observed,
    judged: replicationOf(watch, ring, observed),
    everyone,
    members,
    isDown,
    mayBeDown,
  };
}

/** Whether the instance at `position` takes writes: it is ACTIVE, sends heartbeats, and its member is not gone. */
export function isHealthy({ observed, isDown }: ClusterSnapshot, position: number): boolean {
  const { inspection, unixMs } = observed;
  const id = inspection.instances[position]?.id;
  return id !== undefined && inspection.isWritable(position, unixMs) && !isDown(id);
}

/** How many instances are healthy. */
export function countHealthy(snapshot: ClusterSnapshot): number {
  return snapshot.observed.inspection.instances.filter((_, position) =>
    isHealthy(snapshot, position),
  ).length;
}
