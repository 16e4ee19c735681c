import { portOf, readinessOf } from '@ml/kv/internal';
import type { InstanceDesc } from '@ml/ring';
import type { InstanceView } from '../contract/schema/instances.ts';
import { withoutSuffix } from '../member/member-name.ts';
import type { ClusterWatch } from '../watch/cluster-watch.ts';
import {
  type MemberSnapshot,
  MembersByInstance,
  memberSnapshots,
} from '../watch/member-snapshots.ts';
import { HANGS, PROBE_MS, type Probe, REFUSED } from '../watch/ready-probe.ts';
import type { RingSnapshot, RingWatch } from '../watch/ring-watch.ts';
import type { ReplicationSnapshot } from './judgement.ts';

/** The time that gossip may take to deliver a heartbeat, by Pyroscope's criterion for a healthy cluster. */
export const PROPAGATION_MS = 15_000;

/** A heartbeat that arrives within this time after a crash may have been sent before it. */
const IN_FLIGHT_MS = 3000;

/** A snapshot of a ring and of the gossip members: the input of most verdicts. */
export interface ClusterSnapshot {
  readonly watch: ClusterWatch;
  readonly ring: RingWatch;
  readonly observed: RingSnapshot;
  readonly judged: ReplicationSnapshot;
  /** All members of the cluster. */
  readonly everyone: readonly MemberSnapshot[];
  readonly members: MembersByInstance;
  /** For an instance with a heartbeat within the timeout but no member: what is missing to count it as alive. */
  readonly evidence: ReadonlyMap<string, NonNullable<InstanceView['evidence']>>;
  /** What `/ready` says at the ring address of an instance without a member. */
  readonly probeOf: (instance: InstanceDesc) => Probe | undefined;
  /** The instances whose probes show a crash that gossip has not noticed yet. */
  readonly crashed: ReadonlySet<string>;
  /** The instances that will count as crashed unless a gossip ping is answered. */
  readonly pinged: ReadonlySet<string>;
  /** Whether an instance's member is gone, it is overdue, or it has crashed. The ring shows that only after the heartbeat timeout. */
  readonly isDown: (id: string) => boolean;
  /** Whether it is down, suspected or unconfirmed. */
  readonly mayBeDown: (id: string) => boolean;
}

/** The members of the cluster at a point in time. Undefined: now. */
export function membersAt(watch: ClusterWatch, atUnixMs?: number): readonly MemberSnapshot[] {
  const members = memberSnapshots(watch.members, portOf(watch.kv).journal.entries(), atUnixMs);
  const probes = atUnixMs === undefined ? watch.memberProbes : undefined;
  return probes ? members.map((one) => withProbe(watch, one, probes.of(one.member.name))) : members;
}

/** A dead member that answers again was frozen or partitioned. Gossip may take a minute to readmit it. */
function withProbe(
  watch: ClusterWatch,
  snapshot: MemberSnapshot,
  probe: Probe | undefined,
): MemberSnapshot {
  const { member, state, sinceUnixMs, accuser, confirmedBy } = snapshot;
  const isBack =
    state === 'dead' &&
    typeof probe?.answer === 'number' &&
    probe.sinceUnixMs > (sinceUnixMs ?? Number.POSITIVE_INFINITY);
  const signs = [snapshot.troubledUnixMs, watch.memberProbes?.silentSince(member.name)].filter(
    (unixMs) => unixMs !== undefined,
  );
  const isRejected = probe?.answer === REFUSED && runsOn(watch, snapshot, probe);
  return {
    member,
    state: isBack ? 'suspect' : state,
    sinceUnixMs,
    troubledUnixMs: signs.length > 0 ? Math.min(...signs) : undefined,
    accuser,
    confirmedBy,
    probe,
    isRejected,
  };
}

/** Whether a process that has served shows signs of life since its port began to refuse. */
function runsOn(watch: ClusterWatch, { member, state }: MemberSnapshot, probe: Probe): boolean {
  if (probe.hasServed !== true || state === 'dead' || state === 'left') return false;
  const unixMs = watch.kv.runtime.clock.unixMs();
  const entries = watch.rings.flatMap((ring) => {
    const instance = ring.stored.get(member.name) ?? ring.stored.get(withoutSuffix(member.name));
    return instance === undefined ? [] : { ring, instance };
  });
  const answersPings = probe.ping === 'answered';
  if (entries.length === 0) return answersPings;
  return entries.some(({ ring, instance }) => {
    const { ms } = ring.silenceOf(instance, unixMs);
    return beatsSince(ring, instance, probe, unixMs)
      ? ms <= ring.rules.periodMs.value + PROPAGATION_MS
      : answersPings && isPunctual(ring, instance, unixMs);
  });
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
  const evidence = missingEvidence(ring, observed, members);
  const { crashed, pinged } = crashesOf(ring, observed, everyone, members);
  const probeOf = ({ id, addr }: InstanceDesc): Probe | undefined =>
    observed.isNow && members.get(id) === undefined ? watch.instanceProbes?.at(addr) : undefined;
  for (const instance of watch.instanceProbes?.reachesSome ? inspection.instances : []) {
    const probe = probeOf(instance);
    if (probe?.wasReached && probe.answer === REFUSED && !beatsSince(ring, instance, probe, unixMs))
      crashed.add(instance.id);
  }
  const isDown = (id: string): boolean => {
    const state = members.get(id)?.state;
    return (
      state === 'dead' || state === 'left' || evidence.get(id) === 'overdue' || crashed.has(id)
    );
  };
  const mayBeDown = (id: string): boolean =>
    isDown(id) || evidence.has(id) || pinged.has(id) || members.get(id)?.state === 'suspect';
  return {
    watch,
    ring,
    observed,
    judged: replicationOf(watch, ring, observed),
    everyone,
    members,
    evidence,
    probeOf,
    crashed,
    pinged,
    isDown,
    mayBeDown,
  };
}

/** All rings at the time of a snapshot, the main ring first. */
export function allRings(snapshot: ClusterSnapshot): readonly ClusterSnapshot[] {
  const { watch, observed, everyone } = snapshot;
  return watch.rings.flatMap((ring) => {
    if (ring === snapshot.ring) return [snapshot];
    const then = observed.isNow ? ring.now(observed.unixMs) : ring.at(observed.unixMs);
    return then === undefined ? [] : [snapshotOf(watch, ring, then, everyone)];
  });
}

/**
 * The instances whose `/ready` used to answer and has fallen silent, as have their heartbeats. A process that only hangs on
 * `/ready` may still serve its ring, and silence of all pods may be a new network policy: gossip must suspect those too.
 * Until its next heartbeat is due, an instance that answers a gossip ping has only closed its port.
 */
function crashesOf(
  ring: RingWatch,
  { inspection, unixMs }: RingSnapshot,
  everyone: readonly MemberSnapshot[],
  members: MembersByInstance,
): Record<'crashed' | 'pinged', Set<string>> {
  const reachesSome = everyone.some(({ probe }) => typeof probe?.answer === 'number');
  const crashed = new Set<string>();
  const pinged = new Set<string>();
  for (const instance of inspection.instances) {
    const { probe, state, isRejected } = members.get(instance.id) ?? {};
    if (state === 'dead' || state === 'left' || isRejected) continue;
    if (probe?.wasReached !== true || typeof probe.answer !== 'string') continue;
    const isGone = probe.answer === REFUSED || (probe.answer !== HANGS && reachesSome);
    if (!(isGone || state === 'suspect') || beatsSince(ring, instance, probe, unixMs)) continue;
    const ping = state === 'alive' && isPunctual(ring, instance, unixMs) ? probe.ping : undefined;
    // Gossip would suspect a lost machine by now, so a firewall may hide it from this node alone.
    if (ping === 'missed' && probe.answer !== REFUSED && unixMs - probe.sinceUnixMs > PROBE_MS)
      continue;
    if (ping === 'pending') pinged.add(instance.id);
    else if (ping !== 'answered') crashed.add(instance.id);
  }
  return { crashed, pinged };
}

/** Whether an instance has sent a heartbeat since a probe began to fail. One that was under way does not count. */
export function beatsSince(
  ring: RingWatch,
  instance: InstanceDesc,
  { sinceUnixMs }: Pick<Probe, 'sinceUnixMs'>,
  unixMs: number,
): boolean {
  return unixMs - ring.silenceOf(instance, unixMs).ms >= sinceUnixMs + IN_FLIGHT_MS;
}

/** Whether the next heartbeat of an instance is not late yet. Until it is, time alone changes no evidence about it. */
export function isPunctual(ring: RingWatch, instance: InstanceDesc, unixMs: number): boolean {
  return ring.silenceOf(instance, unixMs).ms <= ring.rules.periodMs.value + IN_FLIGHT_MS;
}

/** A stored heartbeat proves only that an instance was alive then. It may have crashed before this node started. */
function missingEvidence(
  ring: RingWatch,
  { inspection, unixMs, isNow }: RingSnapshot,
  members: MembersByInstance,
): ClusterSnapshot['evidence'] {
  const missing = new Map<string, 'unconfirmed' | 'overdue'>();
  if (!isNow) return missing;
  for (const [at, instance] of inspection.instances.entries()) {
    if (members.get(instance.id) !== undefined || !inspection.isFresh(at, unixMs)) continue;
    const { ms, sawHeartbeat } = ring.silenceOf(instance, unixMs);
    if (isOverdue(ring, instance, unixMs)) missing.set(instance.id, 'overdue');
    else if (!sawHeartbeat || ms > ring.rules.periodMs.value + PROPAGATION_MS) {
      missing.set(instance.id, 'unconfirmed');
    }
  }
  return missing;
}

/** Whether two heartbeats in a row have not arrived while this node watched. False if the period is only a guess. */
export function isOverdue(ring: RingWatch, instance: InstanceDesc, unixMs: number): boolean {
  const { value: periodMs, source } = ring.rules.periodMs;
  if (periodMs <= 0 || source === 'assumed' || source === 'product-default') return false;
  const longestMs = Math.max(periodMs, ring.heartbeats.periodMs ?? 0);
  return ring.silenceOf(instance, unixMs).ms > 2 * longestMs + PROPAGATION_MS;
}

/** Whether this node has lost the others, so that its view may be stale. */
export function isPartitioned({ watch, observed }: ClusterSnapshot): boolean {
  const readiness = readinessOf(watch.kv);
  const isUnreachable = readiness.type !== 'ready' && readiness.stage === 'reach';
  return observed.isNow && (portOf(watch.kv).joining.isolation !== undefined || isUnreachable);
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
