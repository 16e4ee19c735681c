import type { ClusterWatch } from '../watch/cluster-watch.ts';
import { MembersByInstance, memberMoments } from '../watch/member-moments.ts';
import type { RingMoment, RingWatch } from '../watch/ring-watch.ts';

/** A ring and the members of the cluster at one moment: what most answers are made of. */
export interface Scene {
  readonly watch: ClusterWatch;
  readonly ring: RingWatch;
  readonly moment: RingMoment;
  readonly members: MembersByInstance;
  /** Whether gossip says that the member of an instance is gone. Heartbeats tell it only after their timeout. */
  readonly isDown: (id: string) => boolean;
  /** Whether gossip says that it is gone, or suspects it. */
  readonly mayBeDown: (id: string) => boolean;
}

/** The members of the cluster at a moment. Undefined: now. */
function membersAt(watch: ClusterWatch, atUnixMs?: number): MembersByInstance {
  const entries = watch.cluster.journal.entries();
  return new MembersByInstance(memberMoments(watch.members, entries, atUnixMs));
}

export function sceneOf(
  watch: ClusterWatch,
  ring: RingWatch,
  moment: RingMoment,
  members: MembersByInstance = membersAt(watch, moment.isNow ? undefined : moment.unixMs),
): Scene {
  const isDown = (id: string): boolean => {
    const state = members.get(id)?.state;
    return state === 'dead' || state === 'left';
  };
  const mayBeDown = (id: string): boolean => isDown(id) || members.get(id)?.state === 'suspect';
  return { watch, ring, moment, members, isDown, mayBeDown };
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
