// Tells the pods that have just failed from those that went in an earlier scale-down or rollout.
import { formatAddress } from '@ml/transport/internal';
import { currentLast, type MemberSnapshot } from '../watch/member-snapshots.ts';
import { REFUSED } from '../watch/ready-probe.ts';
import { isRunning, podOf } from './components.ts';
import type { ClusterSnapshot } from './snapshot.ts';

/** Pods that stop within this time of each other have stopped together. */
const TOGETHER_MS = 5000;
/** Three times the longest backoff with which Kubernetes restarts a container. */
const CRASH_LOOP_MS = 900_000;

export interface Stop {
  readonly id: string;
  readonly unixMs: number;
  /** The pod has announced its stop, as it does in a scale-down or rollout. */
  readonly isGraceful: boolean;
}

/**
 * The stops that explain the present, the latest first. A pod that is ready again is left out.
 * @param awaitsCrashed whether a pod that crashed earlier still matters, as one with data does
 */
export function presentStops(
  snapshot: ClusterSnapshot,
  ids: readonly string[],
  awaitsCrashed: boolean,
): readonly Stop[] {
  const members = new Map(snapshot.everyone.toSorted(currentLast).map((one) => [podOf(one), one]));
  const stops = [...new Set(ids)]
    .flatMap((id) => stopOf(snapshot, id, snapshot.members.get(id) ?? members.get(id)) ?? [])
    .sort((a, b) => b.unixMs - a.unixMs);
  const [latest] = stops;
  const together = stops.filter(
    ({ unixMs, isGraceful }) =>
      isGraceful === latest?.isGraceful && latest.unixMs - unixMs <= TOGETHER_MS,
  );
  const earlier = stops.filter(
    (stop) => awaitsCrashed && !stop.isGraceful && !together.includes(stop),
  );
  return [...together.sort((a, b) => ids.indexOf(a.id) - ids.indexOf(b.id)), ...earlier];
}

/**
 * Whether a pod has recently crashed twice or, on Kubernetes, ended three times at one IP, as a failing liveness probe makes
 * it. Elsewhere, a graceful stop is somebody's decision. Each of its processes is a member of its own.
 */
export function isInCrashLoop({ everyone, observed, watch }: ClusterSnapshot, id: string): boolean {
  const processes = everyone.filter((one) => podOf(one) === id).sort(currentLast);
  const last = processes.at(-1);
  const ended = processes.filter((one) => {
    const { member, state, probe, sinceUnixMs = 0 } = one;
    // Processes on one host can have one name, so a live one has ended only if another has taken its address.
    if (state === 'alive' && probe?.answer !== REFUSED)
      return (
        one !== last &&
        formatAddress(member.address) === formatAddress(last?.member.address ?? member.address)
      );
    if (isRunning(one)) return one !== last || probe?.answer === REFUSED;
    if (observed.unixMs - sinceUnixMs >= CRASH_LOOP_MS) return false;
    // A restarted container keeps its IP. A rollout replaces the pod, which then has a new IP and no previous log.
    const isRestart =
      watch.knowledge.isOnKubernetes && member.address.host === last?.member.address.host;
    return state === 'dead' || isRestart;
  });
  return ended.length >= 3 || ended.filter(({ state }) => state !== 'left').length >= 2;
}

function stopOf(
  { ring }: ClusterSnapshot,
  id: string,
  member: MemberSnapshot | undefined,
): Stop | undefined {
  const { state, probe, sinceUnixMs } = member ?? {};
  if (state === 'alive' && probe?.answer === 200) return undefined;
  const departure = ring.departures.missing.find((one) => one.id === id);
  if (departure !== undefined) {
    const { unixMs, crashedUnixMs } = departure;
    return { id, unixMs: crashedUnixMs ?? unixMs, isGraceful: crashedUnixMs === undefined };
  }
  const entry = ring.stored.get(id);
  const silentUnixMs = typeof probe?.answer === 'string' ? probe.sinceUnixMs : undefined;
  return {
    id,
    unixMs: Math.max(silentUnixMs ?? sinceUnixMs ?? 0, (entry?.heartbeatUnixS ?? 0) * 1000),
    isGraceful: state === 'left' || entry?.state === 'LEAVING',
  };
}
