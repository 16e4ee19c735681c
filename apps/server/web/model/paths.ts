import { count, duration } from '../../src/contract/format.ts';
import { outageStart } from '../../src/contract/outage.ts';
import type {
  ClusterView,
  ComponentView,
  PartView,
  ProductView,
} from '../../src/contract/schema/cluster.ts';
import type { VerdictsView } from '../../src/contract/schema/history.ts';
import { conflictOf, reasonsOf, subjectOf } from '../../src/verdicts/ring-words.ts';
import type { Tone } from './condition.ts';

export type Path = 'writes' | 'queries';

export const PATHS: readonly Path[] = ['writes', 'queries'];

/** A component that a request passes. */
export interface Step {
  readonly name: string;
  readonly tone: Tone;
  /** `2 of 3 ready`. */
  readonly summary: string;
  readonly pods: ComponentView['pods'];
  /** What {@link podsOf} takes. Undefined for storage. */
  readonly component: string | undefined;
  /** The ring that its processes register in. */
  readonly ring: string | undefined;
}

/** The order in which a request passes the components of any product. Those that are not listed hold the data, and come last. */
const ORDER = [
  'distributor',
  'query-frontend',
  'query-scheduler',
  'querier',
  'metastore',
  'query-backend',
];

/** What requests need and no verdict covers. */
export const STORAGE: readonly string[] = ['object storage', 'Kafka'];

/** The steps of a path, in the order of a request. */
export function stepsOf(
  { rings }: Pick<ClusterView, 'rings'>,
  product: ProductView,
  path: Path,
): readonly Step[] {
  const { parts, notChecked } = product[path];
  const rank = (part: PartView): number => {
    const name = part.component ?? part.name;
    // A segment writer calls the metastore, not the other way round.
    if (path === 'writes' && name === 'metastore') return ORDER.length + 1;
    return ORDER.includes(name) ? ORDER.indexOf(name) : ORDER.length;
  };
  const steps = parts
    .toSorted((a, b) => rank(a) - rank(b))
    .map((part): Step => {
      const name = part.component ?? part.name;
      const ring = rings.find((one) => one.name === part.name);
      const pods = podsOf(product, name);
      const isShort = pods.some(({ state }) => state === 'unready' || state === 'down');
      const isWeak =
        isShort || (ring !== undefined && pods.length === 0 && ring.healthy < ring.total);
      const tone = { work: isWeak ? 'warn' : 'ok', fail: 'bad', unknown: 'move' } as const;
      return {
        name: subjectOf({ ...part, name }),
        tone: tone[part.state],
        summary: summaryOf(part, pods),
        pods,
        component: name,
        ring: ring?.name,
      };
    });
  return [
    ...steps,
    ...STORAGE.filter((name) => notChecked.includes(name)).map(
      (name): Step => ({
        name,
        tone: 'move',
        summary: 'not checked',
        pods: [],
        component: undefined,
        ring: undefined,
      }),
    ),
  ];
}

/** The troubled ones come first. */
export const POD_TONES = { unready: 'warn', down: 'bad', unknown: 'move', ready: 'ok' } as const;

/** Continues a sentence that begins with the name of a pod. */
export function podWord({ state, trouble }: Step['pods'][number]): string {
  return trouble ?? (state === 'ready' ? 'is ready' : 'was not asked');
}

export function podsOf(
  { services = [], components = [] }: ProductView,
  name: string,
): Step['pods'] {
  const service = services.find((one) => one.name === name);
  if (service === undefined) return components.find((one) => one.name === name)?.pods ?? [];
  const missing = Math.max(0, service.expected - service.pods.length);
  return [
    ...service.pods.map(
      ({ id, trouble }) => ({ id, trouble, state: trouble ? 'unready' : 'ready' }) as const,
    ),
    ...Array.from(
      { length: missing },
      () => ({ id: 'A pod', state: 'down', trouble: 'is missing from DNS' }) as const,
    ),
  ];
}

function summaryOf({ state }: PartView, pods: Step['pods']): string {
  if (pods.length === 0) return { work: 'works', fail: 'fails', unknown: 'unknown' }[state];
  const having = (wanted: string): Step['pods'] => pods.filter((pod) => pod.state === wanted);
  const [ready, unknown, down] = [having('ready'), having('unknown'), having('down')];
  if (unknown.length === 0) return `${ready.length} of ${pods.length} ready`;
  const why = unknown.some(({ trouble }) => trouble) ? 'no answer' : 'not asked';
  if (unknown.length === pods.length) return `${count(pods.length, 'pod')}, ${why}`;
  return unknown.length + down.length === pods.length
    ? `${unknown.length} of ${pods.length} run, ${why}`
    : `${ready.length} of ${pods.length} ready, ${unknown.length} unknown`;
}

/** Whether a ring's tokens or partitions decide which requests work. */
export function ringDecides({ ring }: Pick<ClusterView, 'ring'>): boolean {
  return ring.strategy !== 'list' || ring.partitions !== undefined;
}

/** Whether a picture of the ring helps. Beside a failure that has another cause, or evidence against the ring, it misleads. */
export function explainsVerdict(cluster: Pick<ClusterView, 'ring' | 'product'>): boolean {
  const failing = PATHS.flatMap((path) => cluster.product?.[path].parts ?? []).filter(
    ({ state }) => state === 'fail',
  );
  if (cluster.product?.unreachable !== undefined) return false;
  return (
    ringDecides(cluster) &&
    (failing.length === 0
      ? conflictOf(cluster.product) === undefined
      : failing.some(({ name }) => name === cluster.ring.name))
  );
}

/** The last failure that is over, in a sentence. Undefined if there was none. */
export function lastOutage(verdicts: VerdictsView, now: number): string | undefined {
  const [last] = PATHS.flatMap((path) => {
    const periods = verdicts[path];
    const end = periods.findLastIndex(({ state, to }) => state === 'fail' && to !== undefined);
    const start = periods.findLastIndex(({ state }, at) => at < end && state !== 'fail') + 1;
    const [first, to] = [outageStart(periods, start), periods[end]?.to];
    return first === undefined || to === undefined
      ? []
      : { path, first, to, hasRelapsed: first !== periods[start] };
  }).sort((a, b) => b.to - a.to);
  if (last === undefined) return undefined;
  const { path, first, to, hasRelapsed } = last;
  return `The last outage ended ${duration(now - to)} ago: ${path} failed ${hasRelapsed ? 'on and off ' : ''}for ${duration(to - first.from)}, because ${reasonsOf(first.causes)}.`;
}

/** Whether a ring of a product is not its main one. Its page then leaves the verdict on the product to that of the main ring. */
export function isSideRing({ ring, rings, product }: ClusterView): boolean {
  return product?.name !== undefined && ring.name !== rings[0]?.name;
}

/** For a {@link isSideRing side ring}, the cluster without the verdict on the product, and without an action on other rings. */
export function ofRingAlone({
  cluster,
  instances,
}: {
  readonly cluster: ClusterView;
  readonly instances: readonly { readonly id: string }[];
}): ClusterView {
  if (!isSideRing(cluster)) return cluster;
  const { action, ring, queries } = cluster;
  const isOwn = instances.some(({ id }) => action?.ids.includes(id));
  const isNeeded = ring.takesWrites !== false || queries !== undefined;
  return { ...cluster, product: undefined, action: isOwn && isNeeded ? action : undefined };
}
