import { flat, lifecycler, type ProductFacts, ring, shardSizeOf } from './facts.ts';

const { factor: _factor, ...segmentWriter } = lifecycler('segment_writer', 'segment-writer.');

/** As read in Pyroscope v1.18.0. */
export const pyroscope: ProductFacts = {
  name: 'pyroscope',
  title: 'Pyroscope',
  marks: ['pyroscopedb', 'self_profiling', 'segment_writer', 'metastore'],
  configRoute: '/api/v1/status/config',
  tenancy: {
    tenant: 'anonymous',
    places: [{ yaml: 'multitenancy_enabled', flag: 'auth.multitenancy-enabled' }],
    isOn: false,
  },
  rings: () => [
    ring('ingester', lifecycler('ingester', ''), {
      key: 'ring',
      periodMs: 5000,
      operation: 'Write',
      strategy: 'quorum',
      hash: 'tenant-labels',
      reads: ['ACTIVE'],
      shardSize: {
        yaml: 'limits.ingestion_tenant_shard_size',
        flag: 'distributor.ingestion-tenant-shard-size',
      },
    }),
    ring('distributor', flat('distributor.ring', 'distributor.ring.')),
    ring(
      'store-gateway',
      flat('store_gateway.sharding_ring', 'store-gateway.sharding-ring.', 'factor', 'zones'),
      {
        strategy: 'any',
        hash: 'block-id',
        reads: ['ACTIVE'],
        hasHelmFactor: true,
        shardSize: shardSizeOf('store-gateway'),
      },
    ),
    ring('compactor', flat('compactor.sharding_ring', 'compactor.ring.'), {
      strategy: 'quorum',
      hash: 'fnv1a-32',
      shardSize: { ...shardSizeOf('compactor'), flag: 'compactor.compactor-tenant-shard-size' },
    }),
    ring('query-scheduler', flat('query_scheduler.ring', 'query-scheduler.ring.')),
    ring('overrides-exporter', flat('overrides_exporter.ring', 'overrides-exporter.ring.')),
    ring('segment-writer-ring', segmentWriter, { periodMs: 5000 }),
  ],
};
