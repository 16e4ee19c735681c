import type { ClusterWatch } from '../watch/cluster-watch.ts';
import { type MemberMoment, MembersByInstance, memberMoments } from '../watch/member-moments.ts';
import type { RingMoment, RingWatch } from '../watch/ring-watch.ts';
import type { Case } from './judgement.ts';

/** A ring and the members of the cluster at one moment: what most answers are made of. */
export interface Scene {
  readonly watch: ClusterWatch;
  readonly ring: RingWatch;
  readonly moment: RingMoment;
  readonly judged: Case;
  /** All members of the cluster. */
  readonly everyone: readonly MemberMoment[];
  readonly members: MembersByInstance;
  /** Whether gossip says that the member of an instance is gone. Heartbeats show it only after their timeout. */
  readonly isDown: (id: string) => boolean;
  /** Whether gossip says that it is gone, or suspects it. */
  readonly mayBeDown: (id: string) => boolean;
}

/** The members of the cluster at a moment. Undefined: now. */
function membersAt(watch: ClusterWatch, atUnixMs?: number): readonly MemberMoment[] {
  return memberMoments(watch.members, watch.cluster.journal.entries(), atUnixMs);
}

/** A ring at a moment, without what gossip says of its members. */
export function caseOf(
  watch: ClusterWatch,
  { rules }: RingWatch,
  { inspection, unixMs }: RingMoment,
): Case {
  const partitions =
    rules.partitions === undefined ? undefined : watch.partitionRing(rules.partitions);
  return { inspection, unixMs, rules, partitions };
}

export function sceneOf(
  watch: ClusterWatch,
  ring: RingWatch,
  moment: RingMoment,
  everyone: readonly MemberMoment[] = membersAt(watch, moment.isNow ? undefined : moment.unixMs),
): Scene {
  const { inspection, unixMs } = moment;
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
    moment,
    judged: caseOf(watch, ring, moment),
    everyone,
    members,
    isDown,
    mayBeDown,
  };
}

/** Whether the instance at `position` takes writes: it is ACTIVE, sends heartbeats, and its member is not gone. */
export function isHealthy({ moment, isDown }: Scene, position: number): boolean {
  const { inspection, unixMs } = moment;
  const id = inspection.instances[position]?.id;
  return id !== undefined && inspection.isWritable(position, unixMs) && !isDown(id);
}

/** How many instances are healthy. */
export function countHealthy(scene: Scene): number {
  return scene.moment.inspection.instances.filter((_, position) => isHealthy(scene, position))
    .length;
}
