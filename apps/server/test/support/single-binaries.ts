import { DISTRIBUTORS, many, ProductCluster, STORE_GATEWAYS } from './product-cluster.ts';

const RINGS = ['collectors/ring', DISTRIBUTORS, STORE_GATEWAYS, 'collectors/compactor'];

/** Single binaries of Pyroscope's classic architecture, and an observer that has seen them healthy. */
export async function singleBinaries(
  count: number,
  factor: number,
  { sharesHost = false, flags = [] }: { sharesHost?: boolean; flags?: readonly string[] } = {},
): Promise<ProductCluster> {
  const cluster = await ProductCluster.open(`target: all
pyroscopedb: {}
limits: { write_path: '' }
store_gateway: { sharding_ring: { replication_factor: ${factor} } }
ingester: { lifecycler: { heartbeat_period: 5s, ring: { replication_factor: ${factor} } } }`);
  cluster.sharesHost = sharesHost;
  const pods = many('pyroscope', count).map(({ id }, at) => ({
    id,
    port: 4040 + (sharesHost ? at : 0),
  }));
  await cluster.start(pods, RINGS);
  await cluster.observe({ flags });
  await cluster.runFor(20_000);
  return cluster;
}
