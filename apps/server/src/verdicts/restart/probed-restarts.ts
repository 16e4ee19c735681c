import { evidenceOf, troubleOf } from '../evidence.ts';
import { named } from '../ring-words.ts';
import type { ClusterSnapshot } from '../snapshot.ts';
import type { Unavailable } from '../unavailable.ts';
import { type Refusal, Restarts } from './restart.ts';

/** The restart gate as pages show it. It goes by the last probes of `/ready`, where the gate itself asks anew. */
export function probedRestarts(home: ClusterSnapshot, rings: readonly ClusterSnapshot[]): Restarts {
  return new Restarts(home, rings, { notReady: rings.flatMap(unreadyIn) });
}

/** Why the gate is closed, as a clause. Undefined if the verdict already says why. */
export function refusalWords(
  refusal: Refusal | undefined,
  home: ClusterSnapshot,
): string | undefined {
  if (refusal?.type !== 'tooMany' && refusal?.type !== 'wouldFail') return undefined;
  const others = [...new Set(refusal.others.map(({ id, trouble }) => `${id} ${trouble}`))];
  if (others.length > 0) {
    const hasLeft = refusal.others.some(({ isMissing }) => isMissing);
    return `${named(others)}${hasLeft ? ' (after a scale-down, run ml-server ring forget)' : ''}`;
  }
  return refusal.type === 'wouldFail' && refusal.ring !== home
    ? `the ring ${refusal.ring.ring.name} has no spare replica`
    : undefined;
}

function unreadyIn({ ring, observed, members }: ClusterSnapshot): readonly Unavailable[] {
  const { instances } = observed.inspection;
  const isReachable = instances.some(({ id }) => members.get(id)?.probe?.wasReached);
  return instances.flatMap(({ id, zone }) => {
    const member = members.get(id);
    if (member?.probe?.answer === undefined || evidenceOf(member, isReachable) === 'none')
      return [];
    const trouble = troubleOf({ ...member.probe, answer: member.probe.answer });
    if (trouble === undefined) return [];
    return { ring, id, zone, trouble, isMissing: false, hasStopped: false };
  });
}
