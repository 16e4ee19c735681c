import type {
  Action,
  Cause,
  ClusterView,
  PartitionView,
  PartView,
  PathView,
  ProductView,
  Setting,
} from '../contract/schema/cluster.ts';
import type { InstanceView } from '../contract/schema/instances.ts';

/** Where a setting comes from, for the console and the command line. */
export function sourceWords({ source, origin }: Setting, product = 'product'): string {
  switch (source) {
    case 'flag':
      return `flag ${origin}`;
    case 'default':
      return `${origin ?? 'ml-server'} default`;
    case 'members':
      return 'announced by the members';
    case 'product-config':
      return `${product} config: ${origin}`;
    case 'product-default':
      return `${product} default`;
    case 'observed':
      return origin === undefined ? 'observed' : `derived from ${origin}`;
    case 'assumed':
      return origin === undefined ? 'assumed until observed' : `assumed; set ${origin}`;
    default:
      return source satisfies never;
  }
}

/** What to call the node that answers. A member's name has a random suffix, and may be that of its host. */
export function nodeName({ self, instance }: Pick<ClusterView, 'self' | 'instance'>): string {
  return instance ?? self;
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

/** The fewest instances that can answer a query without zones. dskit tolerates the loss of half the factor, rounded down. */
export function neededForQueries(factor: number): number {
  return Math.ceil(factor / 2);
}

/** Why queries to a ring fail. */
export function queryFailure({
  ring,
  partitions = [],
  outage,
  total,
}: Pick<ClusterView, 'partitions' | 'outage' | 'total'> & {
  readonly ring: Pick<ClusterView['ring'], 'partitions' | 'rf' | 'zoneAware' | 'strategy'>;
}): string {
  if (outage === true) return 'no instance can answer';
  if (ring.partitions !== undefined) {
    const ids = unreadable(partitions).map(({ id }) => `${id}`);
    if (ids.length === 0) return 'there is no partition to read';
    return ids.length === 1
      ? `partition ${named(ids)} has no healthy owner`
      : `partitions ${named(ids)} have no healthy owner`;
  }
  if (!ring.zoneAware && total < neededForQueries(ring.rf))
    return `the ring has too few instances for replication factor ${ring.rf}`;
  if (ring.strategy !== 'quorum') return 'too many instances are unhealthy';
  return `queriers ask the whole ring, and too many ${ring.zoneAware ? 'zones have an unhealthy instance' : 'instances are unhealthy'}`;
}

/** Whether any write or query of the product fails. */
export function productFails(product: ProductView | undefined): boolean {
  return product?.writes.state === 'fail' || product?.queries.state === 'fail';
}

/** Whether the present outage has had pauses in which requests worked. */
export function isOnAndOff(product: ProductView | undefined): boolean {
  return product?.writes.onAndOff === true || product?.queries.onAndOff === true;
}

/** Each reason with its parts: `the ring is empty (distributor)`. Of conflicts of one kind, the first stands for all. */
export function reasonsOf(parts: readonly PartView[]): string {
  return [
    ...Map.groupBy(parts, ({ reason = '', check, said }) =>
      check ? check + said : reason,
    ).values(),
  ]
    .map((all) => `${all[0]?.reason ?? ''} (${[...new Set(all.map(subjectOf))].join(', ')})`)
    .join('; ');
}

/** What the reason of a part is about. */
export function subjectOf({ name, singleBinary }: PartView): string {
  return singleBinary === true ? 'single binary' : name;
}

/** The parts that explain a path's state. Conflicting evidence matters more than a ring that was never seen. */
export function causesIn({ state, parts }: PathView): readonly PartView[] {
  const causes = state === 'work' ? [] : parts.filter((part) => part.state === state);
  return causes.some(isConflict) ? causes.filter(isConflict) : causes;
}

/** Whether a part is unknown because the evidence conflicts. */
export function isConflict({ check }: PartView): boolean {
  return check !== undefined;
}

/** What was seen and what to check, if the evidence on a part conflicts. */
export function conflictOf(
  product: ProductView | undefined,
): { readonly reason: string; readonly next: string } | undefined {
  const parts = product
    ? [...product.writes.parts, ...product.queries.parts].filter(isConflict)
    : [];
  if (parts.length === 0) return undefined;
  return {
    reason: reasonsOf(parts),
    next: [...new Set(parts.map(({ check }) => check))].join(' '),
  };
}

/** `42 s`, `3 min 5 s` or `2 h 10 min`. */
export function spanWords(ms: number): string {
  const seconds = Math.round(ms / 1000);
  const minutes = Math.floor(seconds / 60);
  if (minutes === 0) return `${seconds} s`;
  return minutes < 60
    ? `${minutes} min ${seconds % 60} s`
    : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** Why writes or queries fail. */
export function failureReasons(product: ProductView): string {
  const { writes, queries } = product;
  return (
    lossWords(product) ??
    reasonsOf([...writes.parts, ...queries.parts].filter(({ state }) => state === 'fail'))
  );
}

/** Names the components that have lost all their members. Undefined if there are none. */
export function lostWords(product: ProductView | undefined): string | undefined {
  const lost = product?.lost ?? [];
  return lost.length === 0 || product?.unreachable ? undefined : `No ${lost.join(' and no ')} runs`;
}

/** For each component that lacks a ready pod: how many are ready, and which are not. It repeats no quote. */
export function podWords(
  product: ProductView | undefined,
): readonly { readonly count: string; readonly troubles: string }[] {
  if (product?.unreachable !== undefined) return [];
  // A ring's issues name its pods that are down.
  const gossiping = (product?.components ?? [])
    .filter(({ pods }) => pods.some(({ state }) => state === 'unready'))
    .map(({ name, pods }) => ({
      name,
      pods: pods.map(({ id, state, trouble }) => ({
        id,
        trouble: state === 'unknown' ? (trouble ?? 'was not asked') : trouble,
      })),
      expected: pods.length,
    }));
  const quoted = product ? [...causesIn(product.writes), ...causesIn(product.queries)] : [];
  const isQuoted = (trouble = ''): boolean =>
    quoted.some(({ said }) => said && trouble.includes(said));
  const all = [...(product?.services ?? []), ...gossiping].flatMap(({ name, expected, pods }) => {
    const troubled = pods.filter(({ trouble }) => trouble !== undefined);
    const troubles = troubled.map(({ id, trouble }, at) => {
      const isRepeated =
        trouble?.includes('“') && troubled.findIndex((one) => one.trouble === trouble) < at;
      return `${id} ${isRepeated || isQuoted(trouble) ? 'is not ready' : trouble}`;
    });
    const ready = pods.length - troubled.length;
    if (ready === expected || pods.length === 0) return [];
    if (pods.length < expected) troubles.push(`${expected - pods.length} missing from DNS`);
    return { name, ready, expected, troubles: `${named(troubles)}.` };
  });
  // A single binary is a pod of several components.
  return [...Map.groupBy(all, ({ troubles }) => troubles).values()].flatMap(
    ([first, ...others]) => {
      if (first === undefined) return [];
      const { name, ready, expected, troubles } = first;
      const pods = others.length > 0 ? 'pods' : `${name} pods`;
      return {
        count: `${ready} of ${expected} ${pods} ${ready === 1 ? 'is' : 'are'} ready`,
        troubles,
      };
    },
  );
}

export const IF_LOST = 'If that is intended, restart this observer.';

/** `Writes: 40% fail`. */
export function pathWords(
  product: ProductView,
  path: 'writes' | 'queries',
  percent: (share: number) => string,
): string {
  const { state, failing, parts } = product[path];
  const isUnchecked = state === 'unknown' && parts.every((part) => part.state !== 'unknown');
  const words = isUnchecked ? 'not checked' : state;
  if (path === 'queries') return `Queries: ${words}`;
  return `Writes: ${state === 'fail' ? `${failing === 1 ? 'all' : percent(failing)} ` : ''}${words}`;
}

/** A sentence for each path of the product. Each reason is given once. */
export function productWords(
  product: ProductView,
  percent: (share: number) => string,
): readonly string[] {
  const loss = lossWords(product);
  const [ofWrites, ofQueries] = [causesIn(product.writes), causesIn(product.queries)];
  const further = ofQueries.filter(({ reason }) =>
    ofWrites.every((told) => !loss && told.reason !== reason),
  );
  const because = (lead: string, parts: readonly PartView[]): string =>
    parts.length > 0 ? `, ${lead} ${loss ?? reasonsOf(parts)}` : '';
  const why =
    further.length < ofQueries.length
      ? `, for the same reason${because('and because', further)}`
      : because('because', further);
  return [
    `${pathWords(product, 'writes', percent)}${because('because', ofWrites)}.`,
    `${pathWords(product, 'queries', percent)}${why}.`,
  ];
}

/** The reason that stands for all others once the whole product has stopped. */
function lossWords(product: ProductView): string | undefined {
  return product.unreachable === 'stopped' && productFails(product)
    ? `no process of ${product.name} answers`
    : undefined;
}

/** What the verdicts on the paths leave out. */
export function limitWords({ writes, queries }: ProductView): readonly string[] {
  const unknown = [writes, queries]
    .filter(({ state }) => state !== 'unknown')
    .flatMap(({ parts }) => parts.filter((part) => part.state === 'unknown' && !isConflict(part)))
    .map(({ name }) => name);
  const listed = (label: string, names: readonly string[]): readonly string[] =>
    names.length === 0 ? [] : [`${label}: ${[...new Set(names)].join(', ')}.`];
  return [
    ...listed('Unknown, as never seen or assumed', unknown),
    ...listed('Not checked', [...writes.notChecked, ...queries.notChecked]),
  ];
}

/** What else is wrong with the product or its observation, unless the verdict says so already. */
export function warningWords(product: ProductView | undefined): readonly string[] {
  const unread = product?.unread && [
    `No configuration yet from ${product.unread.join(', ')} in -product.config, so verdicts may be wrong. This node keeps asking, and its log has the reason.`,
  ];
  if (product === undefined || product.unreachable !== undefined) return unread ?? [];
  const { unprobed, outsiders, misaddressed = [] } = product;
  const told = reasonsOf([...causesIn(product.writes), ...causesIn(product.queries)]);
  const addresses = [...new Set(misaddressed.map(({ id, trouble }) => `${id} ${trouble}`))].filter(
    (text) => !told.includes(text),
  );
  return [
    ...(unread ?? []),
    addresses.length > 0 ? `${named(addresses)}.` : undefined,
    conflictOf(product) && !productFails(product) ? undefined : unprobed,
    outsiders &&
      `Not in this cluster, and so not observed: ${named(outsiders)} of -product.config. Its settings may still be in use here.`,
  ].filter((text) => text !== undefined);
}

/** The causes and issues that neither the verdict nor the action tells already. */
export function findingsOf({
  causes = [],
  issues,
  product,
  action,
  blind,
}: ClusterView): Pick<ClusterView, 'issues'> & { readonly causes: readonly Cause[] } {
  // To an observer that has lost the product, everything looks dead.
  if (product?.unreachable !== undefined && !blind) return { causes: [], issues: [] };
  return { causes: causes.filter(({ kind }) => action === undefined || kind !== 'forget'), issues };
}

/** The command of an action, for the node at `url`. */
export function commandAt(
  { command }: Pick<Action, 'command'>,
  url: string | undefined,
): string | undefined {
  return url && command?.startsWith('ml-server ') ? `${command} --url=${urlWord(url)}` : command;
}

/** A URL as one word of a shell. Unquoted, zsh takes an IPv6 address for a pattern. */
export function urlWord(url: string): string {
  return /^[\w.:/-]+$/.test(url) ? url : `'${url.replaceAll("'", '%27')}'`;
}

/** Ends the words "a key cannot be". */
export function keyUse({ takesWrites }: Pick<ClusterView['ring'], 'takesWrites'>): string {
  return takesWrites === false ? 'served' : 'written';
}

/** How many healthy replicas the keys have that have enough, but not all: `2 of 3`. */
export function replicaWords(
  { rf, needed }: Pick<ClusterView['ring'], 'rf' | 'needed'>,
  { healthy = rf, spare = 0 }: Partial<Pick<ClusterView, 'healthy' | 'spare'>>,
): string {
  const most = Math.max(needed, Math.min(rf - 1, healthy));
  return `${needed + spare < most ? `${needed + spare} to ` : ''}${most} of ${rf}`;
}

/** The unavailable instances of the other rings, as a sentence. They are no issue of this ring, but close its gate. */
export function elsewhereWords({
  product,
  ring,
}: Pick<ClusterView, 'product' | 'ring'>): string | undefined {
  const all = product?.unreachable === undefined ? (product?.unavailable ?? []) : [];
  const here = new Set(all.filter((one) => one.ring === ring.name).map(({ id }) => id));
  const others = all.filter(({ id }) => !here.has(id));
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

/** Instances that are named if only some are safe. */
const MAX_SAFE_NAMED = 10;

/** What follows the words "Safe to restart now:". @param hint where to find the instances that it only counts */
export function safeText(
  { safeToRestart, healthy, issues }: ClusterView,
  instances: readonly InstanceView[],
  hint: string,
): string {
  const { zones, instances: count, unknown, reason } = safeToRestart;
  if (unknown !== undefined) return `unknown, because ${unknown}`;
  if (zones.length === 1) return `only the zone ${zones[0]}`;
  if (zones.length > 1) return `any one zone of ${zones.join(', ')}`;
  if (count === healthy && count > 0) return `any one of ${count} instances`;
  const ids = instances.filter((one) => one.healthy && one.safeToRestart).map(({ id }) => id);
  const more =
    ids.length > MAX_SAFE_NAMED ? ` and ${ids.length - MAX_SAFE_NAMED} more (${hint})` : '';
  if (ids.length === 1) return `only ${ids.join()}`;
  if (ids.length > 0) return `any one of ${ids.slice(0, MAX_SAFE_NAMED).join(', ')}${more}`;
  const isDown =
    instances.some((one) => one.safeToRestart) || issues.some(({ kind }) => kind === 'missing');
  if (isDown) return 'only what is down';
  return reason === undefined ? 'nothing' : `nothing, because ${reason}`;
}
