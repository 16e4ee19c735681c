import type { InstanceDesc } from '@ml/ring';
import type { ClusterWatch } from '../watch/cluster-watch.ts';
import { type Departure, ORDINAL } from '../watch/departures.ts';
import type { RingWatch } from '../watch/ring-watch.ts';
import { RESTART_MS } from '../watch/succession.ts';
import { forgetBlockedReason } from './forgetting.ts';
import { holdsData } from './needs.ts';
import { type ClusterSnapshot, isOverdue } from './snapshot.ts';

/** An instance that cannot be relied on for the length of a restart. */
export interface Unavailable {
  readonly ring: RingWatch;
  readonly id: string;
  readonly zone: string;
  /** Continues a sentence that begins with its name. */
  readonly trouble: string;
  /** It is not in the ring. */
  readonly isMissing: boolean;
  /** It is in the ring, but its process seems to be gone. */
  readonly hasStopped: boolean;
}

type Absent = Pick<Departure, 'id' | 'zone'> & Partial<Departure>;

/** The instances that the restart gate may wait for: they are out of their ring, and were neither replaced nor forgotten. */
export function awaitedOf({ ring, observed }: ClusterSnapshot): readonly Departure[] {
  const excluded = ring.rules.excludedZones.value;
  return ring.departures.missing.filter(
    ({ zone, unixMs }) => !excluded.includes(zone) && (observed.isNow || unixMs <= observed.unixMs),
  );
}

/** The awaited instances that need attention. The console, the commands and the metrics all take them from here. */
export function missingOf(snapshot: ClusterSnapshot): readonly Departure[] {
  const mustReturn = snapshot.ring.rules.product !== undefined && holdsData(snapshot);
  return awaitedOf(snapshot).filter(
    ({ unixMs, crashedUnixMs }) =>
      mustReturn || crashedUnixMs !== undefined || snapshot.observed.unixMs - unixMs < RESTART_MS,
  );
}

/** The instances that are between the stop and the end of their restart, if it is one. */
export function restartingOf(snapshot: ClusterSnapshot): readonly string[] {
  const moving = snapshot.observed.inspection.instances.filter(({ state }) => state !== 'ACTIVE');
  // A StatefulSet's stuck rollout looks like its scale-down, and may have no other alert.
  const numbered = awaitedOf(snapshot).filter(({ id }) => ORDINAL.test(id));
  return [...new Set([...missingOf(snapshot), ...numbered, ...moving].map(({ id }) => id))];
}

/** The unavailable instances of a ring, by gossip. */
export function unavailableOf(
  snapshot: ClusterSnapshot,
  missing: readonly Absent[] = missingOf(snapshot),
): readonly Unavailable[] {
  const { ring, observed } = snapshot;
  return [
    ...missing.map((one) => asUnavailable(ring, one)),
    ...observed.inspection.instances.flatMap((instance, at) => {
      const { id, zone } = instance;
      const trouble = troubleOf(snapshot, instance, at);
      if (trouble === undefined) return [];
      const hasStopped = forgetBlockedReason(snapshot, id) === undefined || snapshot.isDown(id);
      return [{ ring, id, zone, trouble, isMissing: false, hasStopped }];
    }),
  ];
}

export function asUnavailable(ring: RingWatch, { id, zone, crashedUnixMs }: Absent): Unavailable {
  const trouble = crashedUnixMs === undefined ? 'left the ring' : 'has crashed';
  return { ring, id, zone, trouble, isMissing: true, hasStopped: false };
}

function troubleOf(
  snapshot: ClusterSnapshot,
  instance: InstanceDesc,
  at: number,
): string | undefined {
  const { id, state } = instance;
  const { inspection, unixMs } = snapshot.observed;
  if (snapshot.isDown(id)) return 'is down';
  const isLate = snapshot.observed.isNow && isOverdue(snapshot.ring, instance, unixMs);
  if (isLate || !inspection.isFresh(at, unixMs)) return 'sends no heartbeats';
  if (state !== 'ACTIVE') return `is ${state}`;
  if (!snapshot.mayBeDown(id)) return undefined;
  return snapshot.evidence.has(id) ? 'is unconfirmed' : 'is suspected';
}

/** Whether an instance certainly serves nothing in a ring, so that stopping it takes nothing away. */
export function servesNothing(snapshot: ClusterSnapshot, id: string): boolean {
  const { ring, observed, members } = snapshot;
  const { inspection, unixMs } = observed;
  const instance = inspection.desc.get(id);
  if (instance === undefined) return true;
  if (inspection.isFresh(inspection.desc.positionOf(id), unixMs)) {
    if (!snapshot.isDown(id)) return isOutOfService(snapshot, instance);
    return members.get(id) === undefined || forgetBlockedReason(snapshot, id) === undefined;
  }
  // If this node's clock is ahead, all heartbeats look too old, and the gate would open for every instance.
  if (inspection.instances.some((_, at) => inspection.isFresh(at, unixMs))) return true;
  const isSilent = ring.silenceOf(instance, unixMs).ms > ring.rules.timeoutMs.value;
  return snapshot.isDown(id) || (isSilent && members.get(id) === undefined);
}

/** Whether its state keeps all requests from a running instance. A voter votes in every state. */
function isOutOfService({ ring: { rules } }: ClusterSnapshot, { state }: InstanceDesc): boolean {
  const serving: readonly string[] = rules.reads ?? ['ACTIVE'];
  return !serving.includes(state) && rules.needs?.voters === undefined;
}

/**
 * The ordinals that a product's StatefulSets lack, although this node saw nobody leave. They may have left before it
 * started. Outside Kubernetes, only names that begin with 0 are taken for such a set.
 */
export function gapsOf({ knowledge }: ClusterWatch, ring: RingWatch): readonly string[] {
  if (ring.rules.product === undefined) return [];
  const { stored, departures } = ring;
  const known = new Set([...stored.instances, ...departures.missing].map(({ id }) => id));
  const pods = [...known].flatMap((id) => {
    const [, set, ordinal] = ORDINAL.exec(id) ?? [];
    return set === undefined ? [] : [{ set, ordinal: Number(ordinal) }];
  });
  return [...Map.groupBy(pods, ({ set }) => set)].flatMap(([set, found]) => {
    const length = Math.max(...found.map(({ ordinal }) => ordinal));
    // Host names such as ip-10-0-3-117 end in a number too.
    const isDense = length <= 2 * found.length;
    if (!isDense || !(knowledge.isOnKubernetes === true || known.has(`${set}0`))) return [];
    const all = Array.from({ length }, (_, ordinal) => `${set}${ordinal}`);
    return all.filter((id) => !known.has(id) && !departures.isSettled(id));
  });
}
