import {
  ANY_ONE,
  DISTRIBUTORS,
  flat,
  lifecycler,
  type ProductFacts,
  type RingFacts,
  ring,
  type Settings,
  shardSizeOf,
  type Voters,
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
    const shares = writeSharesOf(settings);
    // The v2 query backend reads from object storage.
    const isV2 = path === 'segment-writer' && usesBackend(settings) !== false;
    const reads: RingFacts['reads'] = isV2 ? undefined : ['ACTIVE'];
    const queries = reads && 'quorum';
    const writers = [
      ring('ingester', lifecycler('ingester', ''), {
        key: 'ring',
        periodMs: 5000,
        operation: 'Write',
        strategy: 'quorum',
        hash: 'tenant-labels',
        takesData: path !== 'segment-writer',
        needs: { writes: shares.ingesters, queries },
        rewritesLabels: true,
        hasHttpAddress: true,
        reads,
        shardSize: {
          yaml: 'limits.ingestion_tenant_shard_size',
          flag: 'distributor.ingestion-tenant-shard-size',
        },
      }),
      ring('segment-writer-ring', segmentWriter, {
        component: 'segment-writer',
        periodMs: 5000,
        takesData: path !== 'ingester',
        needs: { writes: shares.segmentWriters, voters: votersOf(settings) },
        writesToAny: true,
      }),
    ];
    return [
      ...(path === 'segment-writer' ? writers.reverse() : writers),
      ring('distributor', flat('distributor.ring', 'distributor.ring.'), DISTRIBUTORS),
      ring(
        'store-gateway',
        flat('store_gateway.sharding_ring', 'store-gateway.sharding-ring.', 'factor', 'zones'),
        {
          strategy: 'any',
          hash: 'block-id',
          reads,
          needs: { queries },
          hasHelmFactor: true,
          shardSize: shardSizeOf('store-gateway'),
        },
      ),
      ring('compactor', flat('compactor.sharding_ring', 'compactor.ring.'), {
        strategy: 'quorum',
        hash: 'fnv1a-32',
        shardSize: { ...shardSizeOf('compactor'), flag: 'compactor.compactor-tenant-shard-size' },
      }),
      ring('query-scheduler', flat('query_scheduler.ring', 'query-scheduler.ring.'), {
        needs: reads && ANY_ONE,
      }),
      ring('overrides-exporter', flat('overrides_exporter.ring', 'overrides-exporter.ring.')),
    ];
  },
  unchecked: (settings) => {
    const shared = votersOf(settings);
    const metastore = shared === undefined ? ['metastore'] : [];
    const mayWrite = writeSharesOf(settings).segmentWriters > 0;
    const mayRead = usesBackend(settings) ?? mayWrite;
    return {
      writes: mayWrite ? ['object storage', ...metastore] : [],
      queries: [
        'query-frontends',
        ...(mayRead ? ['query backends', ...metastore] : ['queriers']),
        'object storage',
      ],
    };
  },
  // From v2.2.0 on.
  adminPort: (settings) =>
    settings.text({ yaml: 'admin_server.mode', flag: 'admin-server.mode' }) === 'exclusive'
      ? Number(settings.text({ yaml: 'admin_server.http_listen_port' })) || 4042
      : undefined,
};

/** Pyroscope 2 has this setting. With `v1` or `v2`, the other architecture's components do not run. */
function storageOf(settings: Settings): 'v1' | 'v2' | undefined {
  const storage = settings.text({ yaml: 'architecture_storage', flag: 'architecture.storage' });
  return storage === 'v1' || storage === 'v2' ? storage : undefined;
}

function usesBackend(settings: Settings): boolean | undefined {
  const storage = storageOf(settings);
  if (storage !== undefined) return storage === 'v2';
  return settings.bool({
    yaml: 'limits.enable_query_backend',
    flag: 'enable-query-backend',
    component: 'query-frontend',
  });
}

/** The component that takes the data. Undefined if the configuration does not say. */
function writePathOf(settings: Settings): 'ingester' | 'segment-writer' | undefined {
  const { ingesters, segmentWriters } = writeSharesOf(settings);
  if (ingesters === 1 && segmentWriters === 1) return undefined;
  return ingesters === 0 ? 'segment-writer' : 'ingester';
}

/**
 * The share of the pushes whose client sees a component's error. Both are 1 if the configuration does not say: the default
 * is the ingesters in Pyroscope 1, and the segment writers in Pyroscope 2.
 */
function writeSharesOf(settings: Settings): { ingesters: number; segmentWriters: number } {
  const storage = storageOf(settings);
  const path =
    settings.text({ yaml: 'limits.write_path', flag: 'write-path' }) ??
    (storage && { v1: 'ingester', v2: 'segment-writer' }[storage]);
  if (path === undefined) return { ingesters: 1, segmentWriters: 1 };
  if (path === 'segment-writer') return { ingesters: 0, segmentWriters: 1 };
  if (path !== 'combined') return { ingesters: 1, segmentWriters: 0 };
  const weightOf = (name: string, fallback: number): number => {
    const yaml = `limits.write_path_${name.replace('-', '_')}_weight`;
    const weight = Number(settings.text({ yaml, flag: `write-path.${name}-weight` }));
    return Number.isNaN(weight) ? fallback : Math.min(1, Math.max(0, weight));
  };
  // One random number is compared with both weights, and a push that goes both ways gets the ingesters' answer.
  const ingesters = weightOf('ingester', 1);
  return { ingesters, segmentWriters: Math.max(0, weightOf('segment-writer', 0) - ingesters) };
}

/** A single binary is a segment writer and a voter of the metastore. A metastore of its own pods is in no ring. */
function votersOf(settings: Settings): Voters | undefined {
  const targets = (settings.text({ yaml: 'target', flag: 'target' }) ?? 'all').split(',');
  const runs = (name: string): boolean => targets.includes('all') || targets.includes(name);
  const expected = settings.text({
    yaml: 'metastore.raft.bootstrap_expect_peers',
    flag: 'metastore.raft.bootstrap-expect-peers',
  });
  const count = Number(expected);
  if (!runs('metastore') || !runs('segment-writer') || !(count > 1)) return undefined;
  const hasQueue = settings.bool({
    yaml: 'segment_writer.metadata_dlq_enabled',
    flag: 'segment-writer.metadata-dlq-enabled',
  });
  // Without the metastore, a segment writer puts its metadata into a dead-letter queue, and the push succeeds.
  return { name: 'metastore', count, blocksWrites: hasQueue === false };
}
