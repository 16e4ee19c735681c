import { flat, type ProductFacts, type RingFacts, ring, type Settings } from './facts.ts';

/** As read in Mimir's source at several commits from version 2 on. */
export const mimir: ProductFacts = {
  name: 'mimir',
  title: 'Mimir',
  marks: [
    'blocks_storage',
    'ingest_storage',
    'alertmanager',
    'alertmanager_storage',
    'ruler_storage',
    'ingester.ring',
  ],
  configRoute: '/config',
  tenancy: {
    tenant: 'anonymous',
    place: { yaml: 'multitenancy_enabled', flag: 'auth.multitenancy-enabled' },
    isOn: true,
  },
  rings: (settings) => [
    ring('ingester', flat('ingester.ring', 'ingester.ring.', 'factor', 'zones', 'excludedZones'), {
      key: 'ring',
      factor: 3,
      hash: 'mimir-series',
      reads: ['ACTIVE', 'PENDING'],
      ...writesOf(settings),
    }),
    ring('distributor', flat('distributor.ring', 'distributor.ring.')),
    ring(
      'store-gateway',
      flat('store_gateway.sharding_ring', 'store-gateway.sharding-ring.', 'factor', 'zones'),
      { factor: 3, operation: 'BlocksRead', strategy: 'any', hash: 'block-id' },
    ),
    ring('compactor', flat('compactor.sharding_ring', 'compactor.ring.'), {
      strategy: 'quorum',
      hash: 'fnv1a-32',
    }),
    ring('ruler', flat('ruler.ring', 'ruler.ring.'), {
      prefix: 'rulers/',
      key: 'ring',
      operation: 'Write',
      strategy: 'any',
      hash: 'fnv1a-32',
    }),
    ring(
      'alertmanager',
      flat('alertmanager.sharding_ring', 'alertmanager.sharding-ring.', 'factor', 'zones'),
      {
        prefix: 'alertmanagers/',
        factor: 3,
        operation: 'Write',
        strategy: 'any',
        hash: 'fnv1a-32',
      },
    ),
    ring('query-scheduler', flat('query_scheduler.ring', 'query-scheduler.ring.')),
    ring('querier', flat('querier.ring', 'querier.ring.')),
    ring('overrides-exporter', flat('overrides_exporter.ring', 'overrides-exporter.ring.')),
    ring(
      'usage-tracker-instances',
      flat('usage_tracker.instance_ring', 'usage-tracker.instance-ring.'),
    ),
  ],
};

/** With ingest storage, writes go to Kafka and the ingesters own its partitions. */
function writesOf(settings: Settings): Partial<RingFacts> {
  if (settings.bool({ yaml: 'ingest_storage.enabled', flag: 'ingest-storage.enabled' }) !== true) {
    const flag = 'distributor.ingestion-tenant-shard-size';
    return { strategy: 'quorum', shardSize: { yaml: 'limits.ingestion_tenant_shard_size', flag } };
  }
  const prefix = settings.text({
    yaml: 'ingester.partition_ring.kvstore.prefix',
    flag: 'ingester.partition-ring.prefix',
  });
  return {
    partitions: `${prefix ?? 'collectors/'}ingester-partitions`,
    shardSize: {
      yaml: 'limits.ingestion_partitions_tenant_shard_size',
      flag: 'ingest-storage.ingestion-partition-tenant-shard-size',
    },
  };
}
