import type { ClusterView, PartitionView, Setting } from '../contract/schema/cluster.ts';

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

/** The partitions that queries need and that have no healthy owner. */
export function unreadable(partitions: readonly PartitionView[]): readonly PartitionView[] {
  return partitions.filter(({ queried, owners }) => queried && !owners.some((one) => one.healthy));
}

/** Why queries fail. */
export function queryFailure({
  ring,
  partitions = [],
  outage,
  causes = [],
}: Pick<ClusterView, 'ring' | 'partitions' | 'outage' | 'causes'>): string {
  if (outage === true) return 'no instance can answer';
  if (ring.partitions !== undefined) {
    const ids = unreadable(partitions).map(({ id }) => `${id}`);
    if (ids.length === 0) return 'there is no partition to read';
    return ids.length === 1
      ? `partition ${named(ids)} has no healthy owner`
      : `partitions ${named(ids)} have no healthy owner`;
  }
  if (causes.some(({ kind }) => kind === 'few-instances')) {
    return `the ring has too few instances for replication factor ${ring.rf}`;
  }
  return `queriers ask the whole ring, and too many ${ring.zoneAware ? 'zones have an unhealthy instance' : 'instances are unhealthy'}`;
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
}: Pick<ClusterView, 'ring' | 'safeToRestart'>): string | undefined {
  if (ring.product === undefined || safeToRestart.instances === 0) return undefined;
  return 'Gossip does not show whether a restarted instance still replays its data: ml-server ring wait checks that.';
}
