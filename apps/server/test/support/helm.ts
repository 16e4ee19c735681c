import { readFileSync } from 'node:fs';
import { DISTRIBUTORS, many, ProductCluster, STORE_GATEWAYS } from './product-cluster.ts';

/** The rings of the components of Pyroscope's chart in microservices mode. */
export const RINGS = {
  ingester: ['collectors/ring'],
  'store-gateway': [STORE_GATEWAYS],
  compactor: ['collectors/compactor'],
  distributor: [DISTRIBUTORS],
  'query-scheduler': ['collectors/query-scheduler'],
  querier: [],
  'query-frontend': ['collectors/overrides-exporter'],
};

export function repositoryFile(path: string): string {
  return readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8');
}

/** What a component serves: all settings, with the defaults of those that it has no flag for. */
export function runningConfig(target: string, ingesterFactor = 3): string {
  const ring = { heartbeat_period: '15s', heartbeat_timeout: '1m0s' };
  const replication_factor = ['querier', 'store-gateway'].includes(target) ? 3 : 1;
  return JSON.stringify({
    target,
    pyroscopedb: {},
    limits: { write_path: 'ingester' },
    ingester: { lifecycler: { ring: { replication_factor: ingesterFactor } } },
    store_gateway: { sharding_ring: { replication_factor, ...ring } },
    compactor: { sharding_ring: ring },
    query_scheduler: { ring },
  });
}

export function podsOf(component: string): { id: string }[] {
  const count = { ingester: 4, 'store-gateway': 3 }[component] ?? 2;
  return many(`pyroscope-${component}`, count);
}

/** All components, and an observer that reads those that the guide names. */
export async function installChart(sources = guideSources()): Promise<ProductCluster> {
  const cluster = await ProductCluster.open(sources.map((target) => runningConfig(target)));
  for (const [component, keys] of Object.entries(RINGS))
    await cluster.start(podsOf(component), keys);
  await cluster.runFor(3000);
  await cluster.observe();
  await cluster.runFor(6000);
  return cluster;
}

function guideSources(): string[] {
  const urls = repositoryFile('docs/guides/kubernetes.md').matchAll(
    /\/\/pyroscope-([a-z-]+):4040/g,
  );
  return [...urls].map(([, component]) => component);
}
