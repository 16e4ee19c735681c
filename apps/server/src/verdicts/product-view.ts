import type { PartView, PathView, ProductView } from '../contract/schema/cluster.ts';
import type { Needs, Voters } from '../products/facts.ts';
import type { Product } from '../products/product.ts';
import type { ClusterWatch } from '../watch/cluster-watch.ts';
import type { VerdictHistory } from '../watch/verdict-history.ts';
import { availabilityOf, fails, isBlind } from './availability.ts';
import {
  type Components,
  componentsOf,
  hasSingleBinary,
  isCertainlyAbsent,
  isRunning,
  lostComponents,
  neededComponents,
} from './components.ts';
import {
  hearsNoPod,
  lossOf,
  malformedIn,
  misaddressedIn,
  unheard,
  unreachablePart,
} from './conflicts.ts';
import type { Route } from './evidence.ts';
import { healthyOf, judgePartitions, quorumOf, shareOf } from './judgement.ts';
import { holdsData, isNeeded, isRuledOut, needsOf } from './needs.ts';
import { podsView, servicePart } from './pods.ts';
import {
  componentView,
  type ProbedComponent,
  probedComponents,
  readyPart,
  unprobedWords,
} from './ready-pods.ts';
import { queryFailure } from './ring-words.ts';
import { assumptionsOf } from './settings-view.ts';
import { type ClusterSnapshot, isPartitioned } from './snapshot.ts';
import { unavailableOf } from './unavailable.ts';

type Path = 'writes' | 'queries';

/** An instance can be ACTIVE and send heartbeats although its `/ready` never says yes. */
const READINESS = 'readiness of instances';

/** Where a path needs one of these, it always gossips. So if the members' names show components, one that is absent may be down. */
const ALWAYS_GOSSIP = ['distributor', 'ingester', 'querier', 'store-gateway'];

const UNSEEN = 'this node has never seen an instance';
const SUSPECTED = 'all remaining members are suspected';
const FAILS_IF_ASSUMED = 'settings are assumed, by which they fail';

/**
 * Can the product take writes, and answer queries? The console, `ring show`, the metrics and the restart gate all take
 * their answer from here.
 * @param rings all rings at one time, the main ring first.
 * @param gate given by the restart gate, for which a malformed address is a doubt and no failure, because its cure is a
 * restart. `skipReady` leaves out what only the readiness of a pod shows.
 */
export function productView(
  watch: ClusterWatch,
  rings: readonly ClusterSnapshot[],
  gate?: { readonly skipReady?: boolean | undefined },
): ProductView {
  const skipsReadiness = gate?.skipReady === true;
  const { product, isBehindService, unread } = watch.knowledge;
  const route = isBehindService && !skipsReadiness ? 'service' : 'direct';
  const isCutOff = hearsNoPod(rings);
  const mainName = (watch.dataRing ?? watch.ring())?.name;
  const unwatched = (product?.rings ?? []).filter(
    ({ key, facts }) =>
      isNeeded(facts.needs) &&
      !isRuledOut({ watch, key }) &&
      // Without the configuration, a ring is recognised under any prefix.
      rings.every(({ ring }) => ring.key !== key && ring.rules.needs !== facts.needs),
  );
  const components = componentsOf(rings[0]);
  const isExpected = (name: string): boolean =>
    product?.isSplit === true &&
    components.size > 0 &&
    (ALWAYS_GOSSIP.includes(name) || product.rings.some(({ facts }) => facts.host === name));
  const probed = skipsReadiness ? [] : probedComponents(rings);
  const views = probed.map(componentView);
  const isProbed =
    views.length > 0 && views.every(({ pods }) => pods.every(({ state }) => state !== 'unknown'));
  const leavesOpen = ({ name, state, reason, check }: PartView): boolean =>
    state === 'unknown' &&
    (name === mainName ||
      check !== undefined ||
      reason === FAILS_IF_ASSUMED ||
      reason === SUSPECTED ||
      (reason?.startsWith(UNSEEN) === true && isExpected(name)));
  const pathOf = (path: Path): PathView => {
    const ofRings = [
      ...rings.flatMap((snapshot) => partsOf(snapshot, path, gate === undefined)),
      ...unwatched
        .filter(({ facts }) => facts.needs?.[path])
        .map(({ facts }) => unseen(facts.name)),
    ];
    const ofMembers = neededComponents(product, path)
      .filter((name) => components.has(name) || isExpected(name))
      .filter(
        (name) => !rings.some(({ ring }) => ring.rules.component === name && ring.hasHadInstances),
      )
      .map((name) => componentPart(name, components, rings));
    const ofServices = [
      ...serviceParts(watch, rings[0], path, route),
      ...unprobedParts(watch, rings, path),
    ];
    const byGossip = [
      ...ofRings.filter(({ name }) => ofMembers.every((part) => part.name !== name)),
      ...ofMembers,
    ];
    const ofProbes = ringless(watch, rings, probed, path).flatMap(
      (component) =>
        readyPart(component, route, watch.verdicts[path].periods.at(-1)?.failing === 1) ?? [],
    );
    const parts = [
      ...byGossip.filter((part) =>
        ofProbes.every(({ name }) => name !== (part.component ?? part.name)),
      ),
      ...ofProbes.map((part) => {
        const known = byGossip.find(({ name, component = name }) => component === part.name);
        if (known === undefined) return part;
        const { name, component } = known;
        // Gossip knows better why no pod is left.
        return known.state === 'fail' && part.state !== 'work'
          ? known
          : { ...part, name, component };
      }),
      ...ofServices,
    ]
      .map((part) => (isCutOff ? unheard(part) : part))
      .map((part) => withScope(product, part, isExpected(part.name)));
    const isKnown =
      [...ofRings, ...ofServices].some(works) &&
      ofServices.every(works) &&
      ofProbes.every(works) &&
      !parts.some(leavesOpen);
    // Each write passes the distributors and then one of the other rings, whose shares do not overlap.
    const failing = shareOf(parts.reduce((sum, part) => sum + part.failing, 0));
    const state = failing > 0 ? 'fail' : isKnown ? 'work' : 'unknown';
    const notChecked = (
      product === undefined ? [] : [...product.unchecked[path], ...(isProbed ? [] : [READINESS])]
    ).filter((what) => parts.every(({ name }) => name !== what && `${name}s` !== what));
    return withHistory(watch.verdicts[path], rings[0], { state, failing, parts, notChecked });
  };
  return {
    name: product?.facts.title,
    writes: pathOf('writes'),
    queries: pathOf('queries'),
    lost: lostComponents(rings, components),
    services:
      watch.services.length > 0 && rings[0]?.observed.isNow
        ? watch.services.map(podsView)
        : undefined,
    components: views.length > 0 ? views : undefined,
    unprobed: unprobedWords(probed),
    unreachable: lossOf(rings),
    misaddressed: misaddressedIn(rings),
    outsiders: watch.outsiders.length > 0 ? watch.outsiders : undefined,
    unread: unread?.length ? unread : undefined,
    unavailable: rings
      .filter(holdsData)
      .flatMap((snapshot) => unavailableOf(snapshot))
      .map(({ ring, id, trouble, hasStopped }) => ({
        ring: ring.name,
        id,
        trouble,
        hasStopped: hasStopped || undefined,
      })),
  };
}

/** Probes are not recorded, so the verdict on a past time is the one that this node gave then. */
function withHistory(
  history: VerdictHistory,
  main: ClusterSnapshot | undefined,
  view: PathView,
): PathView {
  if (main === undefined) return view;
  const { isNow, unixMs } = main.observed;
  const then = isNow ? history.periods.at(-1) : history.at(unixMs);
  if (isNow)
    return then?.state === view.state
      ? {
          since: (history.outage ?? history.onset)?.from,
          onAndOff: history.hasRelapsed || undefined,
          ...view,
        }
      : view;
  const wasInConflict = then?.causes.some(({ check }) => check !== undefined);
  if (then === undefined || (view.state === 'fail' && !wasInConflict)) return view;
  const { state, failing, causes } = then;
  const others = view.parts.filter((part) => causes.every(({ name }) => name !== part.name));
  return { ...view, state, failing, parts: [...causes, ...others] };
}

/** The components that a path finds without a ring. Distributors have one, but their clients do not read it. */
function ringless(
  { knowledge }: ClusterWatch,
  rings: readonly ClusterSnapshot[],
  probed: readonly ProbedComponent[],
  path: Path,
): readonly ProbedComponent[] {
  const hasRing = (name: string): boolean =>
    rings.some(({ ring }) => ring.rules.component === name && ring.hasHadInstances);
  return neededComponents(knowledge.product, path)
    .filter((name) => name === 'distributor' || !hasRing(name))
    .flatMap((name) => probed.filter((component) => component.name === name));
}

function works({ state }: PartView): boolean {
  return state === 'work';
}

/** Says so if only queries of older data need a part that fails, or that is expected and was never seen. */
function withScope(product: Product | undefined, part: PartView, isExpected: boolean): PartView {
  if (part.state !== 'fail' && !(isExpected && part.reason === UNSEEN)) return part;
  const reason = `${part.reason}, which affects only time ranges that begin before the v2 storage`;
  return product?.olderData.includes(part.name) ? { ...part, reason } : part;
}

function serviceParts(
  { services }: ClusterWatch,
  main: ClusterSnapshot | undefined,
  path: Path,
  route: Route,
): readonly PartView[] {
  const isRejected = main?.everyone.some((member) => member.isRejected);
  return services
    .filter(({ facts }) => facts.needs[path])
    .map((service) => servicePart(service, route, isRejected))
    .map((part) => {
      if (main?.observed.isNow !== true) return unknown(part.name, 'past probes are not recorded');
      return part.state === 'fail' && isPartitioned(main)
        ? unknown(part.name, 'this node is partitioned')
        : part;
    });
}

/** The indexes of rings in use that a path may need, although the configuration gives no cause to probe them. */
function unprobedParts(
  { services, knowledge }: ClusterWatch,
  rings: readonly ClusterSnapshot[],
  path: Path,
): readonly PartView[] {
  return rings
    .filter(({ ring }) => ring.hasHadInstances)
    .flatMap(({ ring }) => ring.rules.needs?.index ?? [])
    .filter((name) => knowledge.product?.unchecked[path].includes(name))
    .filter((name) => !services.some(({ facts }) => facts.component === name && facts.needs[path]))
    .map((name) => unknown(name, 'the configuration does not say whether they need it'));
}

/** A component without a ring, by its gossip members. */
function componentPart(
  name: string,
  components: Components,
  rings: readonly ClusterSnapshot[],
): PartView {
  const members = components.get(name);
  if (members === undefined)
    return isCertainlyAbsent(rings, name)
      ? { name, state: 'fail', failing: 1, reason: 'no member runs it' }
      : unseen(name);
  if (members.some(({ state }) => state === 'alive')) return { name, state: 'work', failing: 0 };
  if (members.some(isRunning)) return unknown(name, SUSPECTED);
  if (hasSingleBinary(rings)) return unknown(name, 'only a single binary may still run it');
  return { name, state: 'fail', failing: 1, reason: 'all members are dead or have left' };
}

function partsOf(
  snapshot: ClusterSnapshot,
  path: Path,
  judgesAddresses: boolean,
): readonly PartView[] {
  const needs = needsOf(snapshot);
  const voters = needs?.voters;
  const { component } = snapshot.ring.rules;
  const part = needs?.[path] ? ringPart(snapshot, needs, path, judgesAddresses) : undefined;
  return [
    part && component !== undefined && component !== part.name ? { component, ...part } : part,
    voters && (path === 'queries' || voters.blocksWrites)
      ? votersPart(snapshot, voters)
      : undefined,
  ].filter((part) => part !== undefined);
}

/** Undefined for writes that go to Kafka. */
function ringPart(
  snapshot: ClusterSnapshot,
  needs: Needs,
  path: Path,
  judgesAddresses: boolean,
): PartView | undefined {
  const { name, rules } = snapshot.ring;
  const malformed = judgesAddresses ? malformedIn(snapshot) : new Map<string, string>();
  const { failingWrites, queries, outage } = availabilityOf(
    snapshot,
    (id) => snapshot.isDown(id) || malformed.has(id),
  );
  const isEmpty = snapshot.observed.inspection.instances.length === 0;
  if (isBlind(snapshot)) return unknown(name, 'this node has not received the rings yet');
  if (isEmpty && !outage) return unseen(name);
  if (path === 'writes' && failingWrites === undefined) return undefined;
  if (path === 'queries' && queries === undefined) {
    return unknown(name, `this node has no partition ring ${rules.partitions}`);
  }
  const failing =
    path === 'writes'
      ? shareOf((failingWrites ?? 0) * (needs.writes ?? 0))
      : Number(queries === 'fail');
  if (!outage && assumptionsOf(snapshot).length > 0) {
    return unknown(
      name,
      failing > 0 ? FAILS_IF_ASSUMED : 'settings are assumed, by which they work',
    );
  }
  if (failing === 0) return unreachablePart(snapshot, path) ?? { name, state: 'work', failing };
  const [misaddressed] = malformed.values();
  if (misaddressed !== undefined && !fails(availabilityOf(snapshot, snapshot.isDown)))
    return { name, state: 'fail', failing, reason: misaddressed };
  const reason = isEmpty ? 'the ring is empty' : reasonOf(snapshot, path, outage);
  return { name, state: 'fail', failing, reason };
}

function reasonOf({ judged, isDown }: ClusterSnapshot, path: Path, outage: boolean): string {
  const { rules, inspection } = judged;
  if (path === 'writes') {
    if (rules.writeAttempts !== undefined && healthyOf(judged, isDown).length > 0) {
      return `a write tries only ${rules.writeAttempts} instances, including dead ones until their heartbeats time out`;
    }
    if (outage || rules.writesToAny === true) return 'no instance is healthy';
    return rules.strategy.value === 'list'
      ? 'no partition is active'
      : 'keys have too few healthy replicas';
  }
  const ring = {
    partitions: rules.partitions,
    rf: rules.factor.value,
    zoneAware: rules.zones.value,
    strategy: rules.strategy.value,
  };
  const partitions = judgePartitions(judged, isDown);
  return queryFailure({ ring, partitions, outage, total: inspection.instances.length });
}

/** A process votes whatever its state in the ring is. */
function votersPart(snapshot: ClusterSnapshot, voters: Voters): PartView {
  const { name, count } = voters;
  const { inspection, unixMs } = snapshot.observed;
  if (!snapshot.ring.hasHadInstances) return unseen(name);
  const running = inspection.instances.filter(
    ({ id }, at) => inspection.isFresh(at, unixMs) && !snapshot.isDown(id),
  );
  if (running.length >= quorumOf(voters)) {
    // Only a ready voter proves that there is a leader.
    const probes = running.map(({ id }) => snapshot.members.get(id)?.probe);
    return probes.every((probe) => probe?.wasReached && probe.answer !== 200)
      ? unknown(name, 'no voter is known to be ready')
      : { name, state: 'work', failing: 0 };
  }
  const reason = `Raft has no quorum with ${running.length} of ${count} voters`;
  return { name, state: 'fail', failing: 1, reason };
}

function unseen(name: string): PartView {
  return unknown(name, UNSEEN);
}

function unknown(name: string, reason: string): PartView {
  return { name, state: 'unknown', failing: 0, reason };
}
