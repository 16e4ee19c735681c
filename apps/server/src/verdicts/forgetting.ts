import { type ClusterSnapshot, isPartitioned } from './snapshot.ts';

/** Why an instance may be alive, in one sentence. Undefined if it is safe to forget, or not in the ring. */
export function forgetBlockedReason(snapshot: ClusterSnapshot, id: string): string | undefined {
  const { ring, observed, members } = snapshot;
  const { inspection, unixMs } = observed;
  const instance = inspection.desc.get(id);
  const member = members.get(id);
  if (member?.state === 'alive') return `${id} is alive: gossip reaches its process.`;
  if (member?.state === 'suspect') return `${id} is only suspected, and may still refute that.`;
  if (instance === undefined) {
    const isExcluded = ring.stored.has(id);
    return isExcluded ? `${id} is in an excluded zone, whose health is not judged.` : undefined;
  }
  // A member that is the last one alive must be able to forget the others.
  if (snapshot.watch.ownId === undefined && isPartitioned(snapshot))
    return `${id} may be alive: this node is partitioned from the others.`;
  const heartbeatUnixMs = instance.heartbeatUnixS * 1000;
  const isFresh = inspection.isFresh(inspection.desc.positionOf(id), unixMs);
  if (member !== undefined) {
    const arrival = ring.heartbeats.arrivalsOf(id).at(-1) ?? 0;
    const beatsOn = isFresh && Math.min(arrival, heartbeatUnixMs) > (member.sinceUnixMs ?? unixMs);
    return beatsOn ? `${id} is alive: it has sent a heartbeat since gossip lost it.` : undefined;
  }
  const age = `its last heartbeat is ${Math.max(0, Math.round((unixMs - heartbeatUnixMs) / 1000))} s old`;
  const { source, origin } = ring.rules.timeoutMs;
  if (source === 'assumed') {
    return `${id} may be alive: ${age}, and the heartbeat timeout is only assumed (${origin} settles it).`;
  }
  return isFresh ? `${id} may be alive: ${age}, which is within the timeout.` : undefined;
}
