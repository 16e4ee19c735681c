import type { InstanceDetails, InstanceView, MemberView } from '../contract/schema/instances.ts';
import { objectionTo } from './forgetting.ts';
import { judgeKeys } from './judgement.ts';
import { memberView } from './member-view.ts';
import { restartsOf } from './restart.ts';
import { isHealthy, type Scene } from './scene.ts';

/** The answer of `/instances`. */
export function instanceViews(scene: Scene): readonly InstanceView[] {
  const { inspection, unixMs } = scene.moment;
  const { holds, lostWithout } = judgeKeys(scene.judged, scene.isDown);
  const safe = restartsOf(scene).instances;
  return inspection.instances.map((instance, position) => ({
    id: instance.id,
    zone: instance.zone,
    addr: instance.addr,
    tokens: instance.tokens.size,
    healthy: isHealthy(scene, position),
    ring: {
      state: instance.state,
      healthy: inspection.isFresh(position, unixMs),
      heartbeat: instance.heartbeatUnixS * 1000,
      registered: Math.max(0, instance.registeredUnixS) * 1000,
      readOnly: instance.readOnly,
    },
    gossip: memberOf(scene, instance.id),
    holds: shareOf(holds(instance.id)),
    lostIfDown: shareOf(lostWithout(instance.id)),
    safeToRestart: safe.has(instance.id),
    mayBeAlive: isHealthy(scene, position) ? undefined : objectionTo(scene, instance.id),
  }));
}

/** The answer of `/instances/<id>`; undefined if the ring does not hold it. */
export function instanceDetails(scene: Scene, id: string): InstanceDetails | undefined {
  const view = instanceViews(scene)[scene.moment.inspection.desc.positionOf(id)];
  return view && { ...view, heartbeats: scene.ring.heartbeats.arrivalsOf(id) };
}

/** A share without the traces of many additions. */
export function shareOf(sum: number | undefined): number {
  return Math.min(1, Math.round((sum ?? 0) * 1e9) / 1e9);
}

function memberOf({ members, watch }: Scene, id: string): MemberView | undefined {
  const found = members.get(id);
  return found && memberView(watch, found);
}
