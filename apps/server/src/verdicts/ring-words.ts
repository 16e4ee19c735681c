import type { ClusterView, Setting } from '../contract/schema/cluster.ts';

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

/** Why queries fail. */
export function queryFailure({ ring }: Pick<ClusterView, 'ring'>): string {
  if (ring.partitions !== undefined) return 'a partition has no healthy owner, or none is active';
  return `queriers ask the whole ring, and too many ${ring.zoneAware ? 'zones have an unhealthy instance' : 'instances are unhealthy'}`;
}
