// Verdicts that gossip alone would give, and that the probes contradict.
import type { InstanceDesc } from '@ml/ring';
import type { PartView } from '../contract/schema/cluster.ts';
import { ringAddress } from '../watch/http-ports.ts';
import { excerpt } from '../watch/ready-probe.ts';
import { availabilityOf } from './availability.ts';
import { CHECKS, EFFECTS, type Evidence, evidenceOf, troubleOf } from './evidence.ts';
import { type ClusterSnapshot, isPunctual } from './snapshot.ts';

/** For a ring that works by gossip: "unknown" if it needs instances that requests may not reach. Otherwise undefined. */
export function unreachablePart(
  snapshot: ClusterSnapshot,
  path: 'writes' | 'queries',
): PartView | undefined {
  const { ring, observed, members, isDown, pinged } = snapshot;
  const { product, component, hasHttpAddress } = ring.rules;
  // Nobody connects to the addresses in the distributors' ring.
  if (product === undefined || component === 'distributor') return undefined;
  const { instances } = observed.inspection;
  const isReachable = instances.some(({ id }) => members.get(id)?.probe?.wasReached);
  const unreachable = instances
    .filter(({ id }) => !isDown(id) && !pinged.has(id))
    .flatMap((instance) => findingOn(snapshot, instance, isReachable) ?? [])
    .filter(
      ({ evidence }) => EFFECTS[evidence][hasHttpAddress ? 'httpRing' : 'grpcRing'] !== 'work',
    );
  const [first] = unreachable;
  if (first === undefined) return undefined;
  const ids = new Set(unreachable.map(({ id }) => id));
  const { failingWrites, queries } = availabilityOf(snapshot, (id) => ids.has(id) || isDown(id));
  if (path === 'writes' ? !failingWrites : queries !== 'fail') return undefined;
  const lead = ids.size > 1 ? `${ids.size} instances may be unreachable: ` : '';
  const reason = `${lead}${first.id} ${first.trouble}`;
  return { name: ring.name, state: 'unknown', failing: 0, reason, check: CHECKS[first.evidence] };
}

function findingOn(
  { members }: ClusterSnapshot,
  { id, addr }: InstanceDesc,
  isReachable: boolean,
): { readonly id: string; readonly evidence: Evidence; readonly trouble: string } | undefined {
  if (ringAddress(addr) === undefined) {
    const trouble = `has the malformed ring address “${excerpt(addr) ?? ''}”`;
    return { id, evidence: 'malformed', trouble };
  }
  const member = members.get(id);
  const answer = member?.probe?.answer;
  if (member === undefined || answer === undefined || answer === 200) return undefined;
  const evidence = evidenceOf(member, isReachable);
  const trouble = `is healthy in the ring, but ${troubleOf({ answer })}`;
  // An instance is down only once its heartbeats have stopped too, which the snapshot decides.
  return { id, evidence: evidence === 'down' ? 'silent' : evidence, trouble };
}

/** Whether all pods have fallen silent, in HTTP and in gossip. A firewall around this node looks the same as their loss. */
export function hearsNoPod(rings: readonly ClusterSnapshot[]): boolean {
  const [main] = rings;
  if (main?.observed.isNow !== true || main.watch.memberProbes?.areAllSilent !== true) return false;
  const answersPings = main.everyone.some(
    ({ state, probe }) => state === 'alive' && probe?.ping === 'answered',
  );
  const hasHeartbeats = rings.some(({ ring, observed }) =>
    observed.inspection.instances.some((one) => isPunctual(ring, one, observed.unixMs)),
  );
  return !(answersPings && hasHeartbeats);
}

/** What a part becomes while this node {@link hearsNoPod}. */
export function unheard(part: PartView): PartView {
  if (part.state !== 'fail') return part;
  return {
    ...part,
    state: 'unknown',
    failing: 0,
    reason: 'no pod answers this node, in HTTP or in gossip',
    check:
      'Check whether their machines are down, or a firewall or network policy cuts this node off.',
  };
}
