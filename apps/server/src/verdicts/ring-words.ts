import type {
  ClusterView,
  PartitionView,
  PartView,
  PathView,
  ProductView,
  Setting,
} from '../contract/schema/cluster.ts';

/** Where a setting comes from, for the console and the command line. */
export function sourceWords({ source, origin }: Setting, product = 'product'): string {
  switch (source) {
    case 'flag':
      return `flag ${origin}`;
    case 'default':
      return 'ml-server default';
    case 'members':
      return 'announced by the members';
    case 'product-config':
      return `${product} config: ${origin}`;
    case 'product-default':
      return `${product} default`;
    case 'observed':
      return 'observed';
    case 'assumed':
      return origin === undefined ? 'assumed until observed' : `assumed; set ${origin}`;
    default:
      return source satisfies never;
  }
}

/** Names that a sentence lists before it only counts the rest. */
const MAX_NAMED = 6;

/** `a, b and 3 more`. */
export function named(names: readonly string[]): string {
  const more = names.length - MAX_NAMED;
  return `${names.slice(0, MAX_NAMED).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

/** A phrase with a capital letter and a full stop. */
export function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

/** The partitions that queries need and that have no healthy owner. */
export function unreadable(partitions: readonly PartitionView[]): readonly PartitionView[] {
  return partitions.filter(({ queried, owners }) => queried && !owners.some((one) => one.healthy));
}

/** Why queries to a ring fail. */
export function queryFailure({
  ring,
  partitions = [],
  outage,
  total,
}: Pick<ClusterView, 'partitions' | 'outage' | 'total'> & {
  readonly ring: Pick<
    ClusterView['ring'],
    'partitions' | 'rf' | 'needed' | 'zoneAware' | 'strategy'
  >;
}): string {
  if (outage === true) return 'no instance can answer';
  if (ring.partitions !== undefined) {
    const ids = unreadable(partitions).map(({ id }) => `${id}`);
    if (ids.length === 0) return 'there is no partition to read';
    return ids.length === 1
      ? `partition ${named(ids)} has no healthy owner`
      : `partitions ${named(ids)} have no healthy owner`;
  }
  if (ring.strategy !== 'quorum') return 'too many instances are unhealthy';
  if (total < ring.needed)
    return `the ring has too few instances for replication factor ${ring.rf}`;
  return `queriers ask the whole ring, and too many ${ring.zoneAware ? 'zones have an unhealthy instance' : 'instances are unhealthy'}`;
}

/** Whether any write or query of the product fails. */
export function productFails(product: ProductView | undefined): boolean {
  return product?.writes.state === 'fail' || product?.queries.state === 'fail';
}

/** The parts of a path in one state, each with its reason: `the ring is empty (distributor)`. */
function reasonsOf({ parts }: PathView, state: PartView['state']): string {
  return parts
    .filter((part) => part.state === state)
    .map(({ name, reason }) => `${reason} (${name})`)
    .join('; ');
}

/** Why writes or queries fail. */
export function failureReasons({ writes, queries }: ProductView): string {
  const reasons = [writes, queries].map((path) => reasonsOf(path, 'fail'));
  return [...new Set(reasons.filter(Boolean))].join('; ');
}

/** Names the components that have lost all their members. Undefined if there are none. */
export function lostWords(product: ProductView | undefined): string | undefined {
  const lost = product?.lost ?? [];
  return lost.length === 0 ? undefined : `No ${lost.join(' and no ')} runs`;
}

/** For each component that does not gossip and lacks a pod: how many are ready, and which are not. */
export function podWords(
  product: ProductView | undefined,
): readonly { readonly count: string; readonly troubles: string }[] {
  return (product?.services ?? []).flatMap(({ name, expected, pods }) => {
    const troubles = pods.flatMap(({ id, trouble }) =>
      trouble === undefined ? [] : `${id} ${trouble}`,
    );
    const ready = pods.length - troubles.length;
    if (ready === expected || pods.length === 0) return [];
    if (pods.length < expected) troubles.push(`${expected - pods.length} missing from DNS`);
    return {
      count: `${ready} of ${expected} ${name} pods ${ready === 1 ? 'is' : 'are'} ready`,
      troubles: `${named(troubles)}.`,
    };
  });
}

export const IF_LOST = 'If that is intended, restart this observer.';

/** A sentence for each path of the product, then one that says what they leave out. */
export function productWords(
  { writes, queries }: ProductView,
  percent: (share: number) => string,
): readonly string[] {
  const words = (path: PathView, share: string): string => {
    if (path.state === 'work') return 'work';
    if (path.state === 'fail') return `${share}fail, because ${reasonsOf(path, 'fail')}`;
    return path.parts.every(({ state }) => state !== 'unknown')
      ? 'not checked'
      : `unknown, because ${reasonsOf(path, 'unknown')}`;
  };
  const unknown = [writes, queries]
    .filter(({ state }) => state !== 'unknown')
    .flatMap(({ parts }) => parts.filter(({ state }) => state === 'unknown'))
    .map(({ name }) => name);
  const listed = (label: string, names: readonly string[]): readonly string[] =>
    names.length === 0 ? [] : [`${label}: ${[...new Set(names)].join(', ')}.`];
  return [
    `Writes: ${words(writes, `${writes.failing === 1 ? 'all' : percent(writes.failing)} `)}.`,
    `Queries: ${words(queries, '')}.`,
    ...listed('Unknown, as never seen or assumed', unknown),
    ...listed('Not checked', [...writes.notChecked, ...queries.notChecked]),
  ];
}

/** The unavailable instances of the other rings, as a sentence. They are no issue of this ring, but close its gate. */
export function elsewhereWords({
  product,
  ring,
}: Pick<ClusterView, 'product' | 'ring'>): string | undefined {
  const others = (product?.unavailable ?? []).filter((one) => one.ring !== ring.name);
  if (others.length === 0) return undefined;
  return `In other rings: ${named(others.map(({ id, trouble, ring }) => `${id} ${trouble} (${ring})`))}.`;
}

/** What fails if the suspected and unconfirmed instances are down. Undefined if there are none. */
export function ifDownWords(
  { ifDown }: Pick<ClusterView, 'ifDown'>,
  percent: (share: number) => string,
): string | undefined {
  if (ifDown === undefined) return undefined;
  const { ids, failingWrites = 0, queries } = ifDown;
  const failing = [
    ...(failingWrites > 0 ? [`${percent(failingWrites)} of the writes`] : []),
    ...(queries === 'fail' ? ['queries'] : []),
  ];
  const outcome = failing.length > 0 ? `${failing.join(' and ')} fail` : 'no request fails';
  return `If ${named(ids)} ${ids.length === 1 ? 'is' : 'are'} down, ${outcome}.`;
}

/** The limit of "safe to restart" in a product's ring. Undefined if nothing is called safe. */
export function replayCaveat({
  ring,
  safeToRestart,
  product,
}: Pick<ClusterView, 'ring' | 'safeToRestart' | 'product'>): string | undefined {
  if (ring.product === undefined || safeToRestart.instances === 0) return undefined;
  if (product?.services !== undefined)
    return `That covers only the ring ${ring.name}: ml-server ring wait also checks readiness and other pods.`;
  return 'Gossip does not show whether a restarted instance still replays its data: ml-server ring wait checks that.';
}
