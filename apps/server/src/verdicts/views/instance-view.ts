import type { InstanceDetails, InstanceView, MemberView } from '../../contract/schema/instances.ts';
import { forgetBlockedReason } from '../forgetting.ts';
import { instanceIssue } from '../issues.ts';
import { judgeKeys, shareOf } from '../judgement.ts';
import { probedRestarts } from '../restart/probed-restarts.ts';
import { allRings, type ClusterSnapshot, isHealthy } from '../snapshot.ts';
import { memberView } from './member-view.ts';

/** The answer of `/instances`. */
export function instanceViews(snapshot: ClusterSnapshot): readonly InstanceView[] {
  const { inspection, unixMs } = snapshot.observed;
  const { holds, lostWithout } = judgeKeys(snapshot.judged, snapshot.isDown);
  const restarts = probedRestarts(snapshot, allRings(snapshot));
  return inspection.instances.map((instance, position) => ({
    id: instance.id,
    zone: instance.zone,
    addr: instance.addr,
    tokens: instance.tokens.size,
    healthy: isHealthy(snapshot, position),
    ring: {
      state: instance.state,
      healthy: inspection.isFresh(position, unixMs),
      heartbeat: instance.heartbeatUnixS * 1000,
      registered: Math.max(0, instance.registeredUnixS) * 1000,
      readOnly: instance.readOnly,
    },
    gossip: memberOf(snapshot, instance.id),
    evidence: snapshot.evidence.get(instance.id),
    crashed: snapshot.crashed.has(instance.id) || undefined,
    holds: shareOf(holds(instance.id)),
    lostIfDown: shareOf(lostWithout(instance.id)),
    safeToRestart: restarts.allows(instance.id),
    mayBeAlive: isHealthy(snapshot, position)
      ? undefined
      : forgetBlockedReason(snapshot, instance.id),
  }));
}

/** The answer of `/instances/<id>`; undefined if the ring does not hold it. */
export function instanceDetails(
  snapshot: ClusterSnapshot,
  id: string,
): InstanceDetails | undefined {
  const position = snapshot.observed.inspection.desc.positionOf(id);
  const view = instanceViews(snapshot)[position];
  const heartbeats = snapshot.ring.heartbeats.arrivalsOf(id);
  return view && { ...view, heartbeats, issue: instanceIssue(snapshot, position) };
}

function memberOf({ members, watch }: ClusterSnapshot, id: string): MemberView | undefined {
  const found = members.get(id);
  return found && memberView(watch, found);
}
