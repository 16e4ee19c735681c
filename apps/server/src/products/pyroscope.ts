import {
  flat,
  lifecycler,
  type ProductFacts,
  type RingFacts,
  ring,
  type Settings,
  shardSizeOf,
} from './facts.ts';

const { factor: _factor, ...segmentWriter } = lifecycler('segment_writer', 'segment-writer.');

/** As read in Pyroscope v1.18.0. */
export const pyroscope: ProductFacts = {
  name: 'pyroscope',
  title: 'Pyroscope',
  marks: ['pyroscopedb', 'self_profiling', 'segment_writer', 'metastore', 'architecture_storage'],
  configRoute: '/api/v1/status/config',
  httpPort: 4040,
  tenancy: {
    tenant: 'anonymous',
    places: [{ yaml: 'multitenancy_enabled', flag: 'auth.multitenancy-enabled' }],
    isOn: false,
  },
  rings: (settings) => {
    const path = writePathOf(settings);
    // The v2 query backend reads from object storage.
    const usesBackend = settings.bool({
      yaml: 'limits.enable_query_backend',
      flag: 'enable-query-backend',
    });
    const reads: RingFacts['reads'] =
      path === 'segment-writer' && usesBackend !== false ? undefined : ['ACTIVE'];
    const writers = [
      ring('ingester', lifecycler('ingester', ''), {
        key: 'ring',
        periodMs: 5000,
        operation: 'Write',
        strategy: 'quorum',
        hash: 'tenant-labels',
        takesData: path !== 'segment-writer',
        rewritesLabels: true,
        hasHttpAddress: true,
        reads,
        shardSize: {
          yaml: 'limits.ingestion_tenant_shard_size',
          flag: 'distributor.ingestion-tenant-shard-size',
        },
      }),
      ring('segment-writer-ring', segmentWriter, {
        periodMs: 5000,
        takesData: path !== 'ingester',
        writesToAny: true,
      }),
    ];
    return [
      ...(path === 'segment-writer' ? writers.reverse() : writers),
      ring('distributor', flat('distributor.ring', 'distributor.ring.')),
      ring(
        'store-gateway',
        flat('store_gateway.sharding_ring', 'store-gateway.sharding-ring.', 'factor', 'zones'),
        {
          strategy: 'any',
          hash: 'block-id',
          reads,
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
    ];
  },
};

/**
 * The component whose failure a client's push sees. Undefined if the configuration does not say: the default is the
 * ingesters in Pyroscope 1, and the segment writers in Pyroscope 2.
 */
function writePathOf(settings: Settings): 'ingester' | 'segment-writer' | undefined {
  const path = settings.text({ yaml: 'limits.write_path', flag: 'write-path' });
  if (path === undefined || path === 'segment-writer') return path;
  const weight = settings.text({
    yaml: 'limits.write_path_ingester_weight',
    flag: 'write-path.ingester-weight',
  });
  return path === 'combined' && Number(weight) === 0 ? 'segment-writer' : 'ingester';
}
