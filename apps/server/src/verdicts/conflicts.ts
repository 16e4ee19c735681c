// Verdicts that gossip alone would give, and that the probes contradict.
import type { InstanceDesc } from '@ml/ring';
import type { PartView, ProductView } from '../contract/schema/cluster.ts';
import { isProducts } from '../member/shared-settings.ts';
import { ringAddress } from '../watch/http-ports.ts';
import { excerpt, HANGS, isSilence, REFUSED } from '../watch/ready-probe.ts';
import { isDialled } from '../watch/ring-hosts.ts';
import { availabilityOf } from './availability.ts';
import { isRunning } from './components.ts';
import { CHECKS, EFFECTS, type Evidence, evidenceOf, REJECTS, troubleOf } from './evidence.ts';
import { beatsSince, type ClusterSnapshot, isPunctual, PROPAGATION_MS } from './snapshot.ts';

/** After this long without any heartbeat, gossip is cut off and not merely slow. */
const NO_GOSSIP_MS = 60_000;

interface Finding {
  readonly id: string;
  readonly evidence: Evidence;
  /** Continues a sentence that begins with the id. */
  readonly trouble: string;
  /** The address was right for a former process, and the entry may be that one's. */
  readonly mayBeOutdated?: boolean;
}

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
    .flatMap(
      (instance) =>
        addressFinding(snapshot, instance) ?? findingOn(snapshot, instance, isReachable) ?? [],
    )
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

/** The running instances that clients may not reach at their ring address, even if the others make up for them. */
export function misaddressedIn(rings: readonly ClusterSnapshot[]): ProductView['misaddressed'] {
  const all = rings.flatMap((snapshot) =>
    snapshot.observed.inspection.instances.flatMap((instance) => {
      const { id, addr } = instance;
      const found = snapshot.isDown(id) ? undefined : addressFinding(snapshot, instance);
      return found && !found.mayBeOutdated
        ? { ring: snapshot.ring.name, id, addr, trouble: found.trouble }
        : [];
    }),
  );
  return all.length > 0 ? all : undefined;
}

/** The instances whose ring address no client can dial, by id, each with a sentence that says so. */
export function malformedIn({
  ring,
  observed,
  isDown,
}: ClusterSnapshot): ReadonlyMap<string, string> {
  const dialled = isDialled(ring.rules) ? observed.inspection.instances : [];
  return new Map(
    dialled
      .filter(({ id, addr }) => ringAddress(addr) === undefined && !isDown(id))
      .map(({ id, addr }) => [id, `${id} ${malformedWords(addr)}`]),
  );
}

function malformedWords(addr: string): string {
  return `has the malformed ring address “${excerpt(addr) ?? ''}”`;
}

function addressFinding(
  { watch, ring, members, everyone, observed }: ClusterSnapshot,
  instance: InstanceDesc,
): Finding | undefined {
  const { id, addr } = instance;
  if (!isDialled(ring.rules)) return undefined;
  const host = ringAddress(addr)?.host;
  if (host === undefined) return { id, evidence: 'malformed', trouble: malformedWords(addr) };
  const failure = watch.ringHosts?.failureAt(addr);
  if (failure === undefined) return undefined;
  const found = members.get(id);
  // If it answers nowhere, the address is not to blame.
  const candidates = found === undefined ? everyone : [found];
  if (!candidates.some(({ probe }) => typeof probe?.answer === 'number')) return undefined;
  const lead = found
    ? `answers at ${found.member.address.host}, but not`
    : 'sends heartbeats, but does not answer';
  const trouble = `${lead} at its ring address ${addr} (${failure.answer})`;
  const mayBeOutdated =
    everyone.some(({ member }) => member.address.host === host) &&
    !beatsSince(ring, instance, failure, observed.unixMs);
  return { id, evidence: 'misplaced', trouble, mayBeOutdated };
}

function findingOn(
  { members }: ClusterSnapshot,
  { id }: InstanceDesc,
  isReachable: boolean,
): Finding | undefined {
  const member = members.get(id);
  const answer = member?.probe?.answer;
  if (member === undefined || answer === undefined || answer === 200) return undefined;
  const evidence = evidenceOf(member, isReachable);
  const trouble = member.isRejected
    ? REJECTS
    : `is healthy in the ring, but ${troubleOf({ answer })}`;
  // An instance is down only once its heartbeats have stopped too, which the snapshot decides.
  return { id, evidence: evidence === 'down' ? 'silent' : evidence, trouble };
}

/**
 * How an observer has lost all members of its product. Undefined while one answers. Other observers do not count.
 * @param patienceMs how late the last heartbeat may be for an answer to `/ready` to outweigh missed pings
 */
export function lossOf(
  rings: readonly ClusterSnapshot[],
  patienceMs: number = NO_GOSSIP_MS,
): ProductView['unreachable'] {
  const [main] = rings;
  if (main?.observed.isNow !== true || main.watch.contact === undefined) return undefined;
  const isAnswered = main.everyone.some(
    ({ member, state, probe, isRejected }) =>
      isProducts(member) && (isRejected || (state === 'alive' && probe?.ping !== 'missed')),
  );
  if (isAnswered && !main.watch.contact.isLost) return undefined;
  // An observer that is short of CPU time misses its pings, although the product runs.
  const answersReady = main.everyone.some(
    (one) => isRunning(one) && typeof one.probe?.answer === 'number',
  );
  const hearsGossip = rings.some(({ ring, observed: { inspection, unixMs } }) =>
    inspection.instances.some(
      (one) => ring.silenceOf(one, unixMs).ms <= ring.rules.periodMs.value + patienceMs,
    ),
  );
  if (answersReady && hearsGossip) return undefined;
  const answers = main.watch.memberProbes?.lastAnswers ?? [];
  return answers.some((answer) => answer === REFUSED || answer === HANGS) ? 'stopped' : 'silent';
}

/** Whether gossip has lost all pods, and none was seen to stop. A firewall around this node looks the same as their loss. */
export function hearsNoPod(rings: readonly ClusterSnapshot[]): boolean {
  const [main] = rings;
  const answers = main?.watch.memberProbes?.lastAnswers ?? [];
  if (main?.observed.isNow !== true || answers.length === 0) return false;
  if (!answers.every(isSilence))
    return answers.includes(200) && lossOf(rings, PROPAGATION_MS) === 'silent';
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
    reason: 'no pod answers the gossip of this node',
    check:
      'Check whether their machines are down, or a firewall or network policy cuts this node off.',
  };
}
