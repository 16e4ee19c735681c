import type { ComponentView, PartView } from '../contract/schema/cluster.ts';
import { identityOf } from '../member/shared-settings.ts';
import { componentsOfPod } from '../products/components.ts';
import { SHARES_HOST } from '../watch/member-probes.ts';
import type { MemberSnapshot } from '../watch/member-snapshots.ts';
import type { Probe } from '../watch/ready-probe.ts';
import type { RingRules } from '../watch/ring-rules.ts';
import { isRunning, podOf } from './components.ts';
import {
  CHECKS,
  EFFECTS,
  type Evidence,
  evidenceIn,
  evidenceOf,
  REJECTS,
  type Route,
  troubleOf,
} from './evidence.ts';
import type { ClusterSnapshot } from './snapshot.ts';

/** A gossiping component, with the evidence about each of its pods. */
export interface ProbedComponent {
  readonly name: string;
  readonly pods: readonly ProbedPod[];
  /** Whether its pods run all the other components too. */
  readonly isSingleBinary: boolean;
}

interface ProbedPod {
  readonly id: string;
  readonly evidence: Evidence;
  /** False if only its ring knows it. */
  readonly isMember: boolean;
  readonly trouble?: string | undefined;
  readonly body?: string | undefined;
}

/** What clients reach through the Service of a single binary. Its other components are in the same process. */
const ENTRANCES = ['distributor', 'query-frontend'];
const BEST_FIRST: readonly Evidence[] = [
  'ready',
  'unready',
  'silent',
  'rejected',
  'refused',
  'none',
  'down',
];
const STATES: Readonly<Partial<Record<Evidence, ComponentView['pods'][number]['state']>>> = {
  ready: 'ready',
  unready: 'unready',
  refused: 'unready',
  down: 'down',
};
const NOT_ASKED = 'has not answered yet';

/** A pod of a component. Without a member, only its ring knows it. */
interface Row {
  readonly component: string;
  readonly id: string;
  readonly member?: MemberSnapshot;
  /** Of its ring address, if it has no member. */
  readonly probe?: Probe | undefined;
  readonly isDown?: boolean;
}

/** The pods of each gossiping component, by their `/ready`. Empty without a product, and for the past. */
export function probedComponents(rings: readonly ClusterSnapshot[]): readonly ProbedComponent[] {
  const [main] = rings;
  if (main?.watch.knowledge.product === undefined || !main.observed.isNow) return [];
  const isProbing = main.watch.memberProbes !== undefined;
  const isAll = main.watch.knowledge.product.sources.own('all') !== undefined;
  const running = runningRows(main, rings, isAll);
  const all = [...running, ...absentRows(main, rings, running)];
  return [...Map.groupBy(all, ({ component }) => component)].map(([name, rows]) => {
    const isReachable = rows.some(({ member }) => member?.probe?.wasReached);
    // After a crash, gossip has the old and the new member of a pod for a while.
    const best = new Map<string, ProbedPod>();
    for (const row of rows) {
      const pod = probedPod(row, { isReachable, isProbing });
      const other = best.get(pod.id);
      if (!other || BEST_FIRST.indexOf(pod.evidence) < BEST_FIRST.indexOf(other.evidence))
        best.set(pod.id, pod);
    }
    const pods = [...best.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
    return { name, pods, isSingleBinary: isAll && pods.every(namesNoComponent) };
  });
}

export function componentView({ name, pods }: ProbedComponent): ComponentView {
  return {
    name,
    pods: pods.map(({ id, evidence, trouble }) => ({
      id,
      state: STATES[evidence] ?? 'unknown',
      trouble,
    })),
  };
}

function runningRows(
  main: ClusterSnapshot,
  rings: readonly ClusterSnapshot[],
  isAll: boolean,
): readonly Row[] {
  const ringsOf = new Map<MemberSnapshot, RingRules[]>();
  const crashed = new Set<MemberSnapshot>();
  for (const snapshot of rings) {
    const { rules } = snapshot.ring;
    if (rules.component === undefined) continue;
    for (const { id } of snapshot.observed.inspection.instances) {
      const member = snapshot.members.get(id);
      if (member === undefined) continue;
      ringsOf.set(member, [...(ringsOf.get(member) ?? []), rules]);
      if (isAwaited(rules) && snapshot.crashed.has(id)) crashed.add(member);
    }
  }
  return main.everyone
    .filter((member) => isRunning(member) && identityOf(member.member) === undefined)
    .flatMap((member) => {
      const id = podOf(member);
      const roles = rolesOf(id, ringsOf.get(member) ?? [], isAll);
      return [...roles].map((component) => ({
        component,
        id,
        member,
        isDown: crashed.has(member),
      }));
    });
}

/**
 * The ring entries without a running member. Single binaries count by the main ring, so that all steps have the same
 * pods, apart from an entry that is left in another ring.
 */
function absentRows(
  main: ClusterSnapshot,
  rings: readonly ClusterSnapshot[],
  running: readonly Row[],
): readonly Row[] {
  const shared = new Set(
    running
      .filter((row) => main.ring.stored.has(row.id) && namesNoComponent(row))
      .map(({ component }) => component),
  );
  return rings.flatMap(({ ring, observed: { inspection, unixMs }, members, isDown, probeOf }) => {
    const { component: own } = ring.rules;
    if (own === undefined || !isAwaited(ring.rules)) return [];
    return inspection.instances.flatMap((instance, at) => {
      const { id } = instance;
      const member = members.get(id);
      if (member !== undefined && isRunning(member)) return [];
      const isBinary = shared.has(own) && namesNoComponent({ id });
      if (isBinary && ring !== main.ring && main.ring.stored.has(id)) return [];
      const row = {
        id,
        probe: probeOf(instance),
        isDown: isDown(id) || !inspection.isFresh(at, unixMs),
      };
      const isShared = isBinary && ring === main.ring;
      return (isShared ? [...shared] : [own]).map((component) => ({ component, ...row }));
    });
  });
}

/** The entry of a stateless pod outlives it, and nobody awaits its return. */
function isAwaited({ host, needs }: RingRules): boolean {
  return host === undefined && needs?.isStateless !== true;
}

function namesNoComponent({ id }: Pick<Row, 'id'>): boolean {
  return componentsOfPod(id).length === 0;
}

/** A pod's components, by its name and its rings. @param isAll the configuration is that of a single binary. */
function rolesOf(pod: string, rings: readonly RingRules[], isAll: boolean): ReadonlySet<string> {
  const byName = componentsOfPod(pod);
  if (byName.length > 0 || rings.length === 0)
    return new Set([
      ...byName,
      ...rings.flatMap(({ host, component }) => (host ? [] : (component ?? []))),
    ]);
  const byRings = rings.flatMap(({ host, component }) => host ?? component ?? []);
  // Loki's distributors may be in no ring.
  return new Set([
    ...byRings,
    ...(isAll ? ENTRANCES : /(^|-)write-/.test(pod) ? ['distributor'] : []),
  ]);
}

function probedPod(
  { id, member, probe, isDown }: Row,
  { isReachable, isProbing }: Readonly<Record<'isReachable' | 'isProbing', boolean>>,
): ProbedPod {
  const isMember = member !== undefined;
  if (isDown) return { id, isMember, evidence: 'down', trouble: 'is down' };
  if (probe?.wasReached && probe.answer !== undefined) {
    const { answer, body } = probe;
    return {
      id,
      isMember,
      evidence: evidenceIn(answer),
      trouble: troubleOf({ answer, body }),
      body,
    };
  }
  if (!isMember || !isProbing) return { id, isMember, evidence: 'none' };
  const evidence = evidenceOf(member, isReachable);
  const { answer, body } = member.probe ?? {};
  if (evidence === 'rejected') return { id, isMember, evidence, trouble: REJECTS };
  if (answer === undefined) return { id, isMember, evidence, trouble: NOT_ASKED };
  const trouble =
    answer === SHARES_HOST ? 'shares its IP with another member' : troubleOf({ answer, body });
  return { id, isMember, evidence, trouble, body };
}

/**
 * A step that needs any one pod, and finds it without a ring. Undefined if the probes do not tell.
 * @param wasFailing all requests failed so far. A new pod ends that outage only by its answer.
 */
export function readyPart(
  { name, pods, isSingleBinary }: ProbedComponent,
  route: Route,
  wasFailing: boolean,
): PartView | undefined {
  const members = pods.filter(({ isMember }) => isMember);
  const having = (state: PartView['state']): readonly ProbedPod[] =>
    members.filter(({ evidence }) => EFFECTS[evidence][route] === state);
  if (having('work').length > 0) return { name, state: 'work', failing: 0 };
  const failed = having('fail');
  const fresh = members.filter(({ trouble }) => trouble === NOT_ASKED);
  const conflicting = having('unknown').filter(({ evidence }) => evidence !== 'none');
  const examples = conflicting.length > 0 ? conflicting : [...failed, ...fresh];
  const example = examples.find(({ body }) => body !== undefined) ?? examples[0];
  if (example === undefined) return undefined;
  const { id, trouble, evidence, body: said } = example;
  const about = {
    name,
    said,
    singleBinary: (isSingleBinary && ENTRANCES.includes(name)) || undefined,
  };
  const only = pods.length === 1 ? `the only pod, ${id}, ${trouble}` : undefined;
  if (failed.length + fresh.length < members.length || (failed.length === 0 && !wasFailing)) {
    const reason = only ?? `no pod is known to be ready, and ${id} ${trouble}`;
    const check = conflicting.length > 0 ? CHECKS[evidence] : undefined;
    return { state: 'unknown', failing: 0, reason, check, ...about };
  }
  const quote = said === undefined ? '' : `, and ${id} says “${said}”`;
  const reason = only ?? `none of the ${pods.length} pods is ready${quote}`;
  return { state: 'fail', failing: 1, reason, ...about };
}

/** Says which pods this node cannot ask, and what to do. Undefined if it can ask all. */
export function unprobedWords(components: readonly ProbedComponent[]): string | undefined {
  const pods = components
    .flatMap((component) => component.pods)
    .filter(({ evidence, trouble = NOT_ASKED }) => !(evidence in STATES) && trouble !== NOT_ASKED);
  const [first] = pods;
  if (first === undefined) return undefined;
  const { size } = new Set(pods.map(({ id }) => id));
  const lead = `This node cannot ask /ready of ${size === 1 ? 'one pod' : `${size} pods`}`;
  const silent = pods.find(({ evidence }) => evidence === 'silent' || evidence === 'rejected');
  return silent === undefined
    ? `${lead}, and judges by gossip there: ${first.id} ${first.trouble}. Allow HTTP from this node, or set -product.http-port.`
    : `${lead}: ${silent.id} ${silent.trouble}.`;
}
