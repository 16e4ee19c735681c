import {
  ANY_ONE,
  DISTRIBUTORS,
  flat,
  GRPC_LOOKUP_MS,
  IN_EVERY_BINARY,
  lifecycler,
  type Place,
  type ProductFacts,
  type RingFacts,
  ring,
  type ServiceFacts,
  type Settings,
  STORE_GATEWAYS,
  shardSizeOf,
  type Voters,
  workerLookupMs,
} from './facts.ts';
import { podSources } from './service-address.ts';

const { factor: _factor, ...segmentWriter } = lifecycler('segment_writer', 'segment-writer.');

export const STORAGE_BACKEND: Place = { yaml: 'storage.backend', flag: 'storage.backend' };
export const METASTORE_MIN_READY: Place = {
  yaml: 'metastore.min_ready_duration',
  flag: 'metastore.min-ready-duration',
};

/** As read in Pyroscope v1.18.0 and 2, up to v2.5.1. */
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
    const reads: RingFacts['reads'] = readsV1(settings) ? ['ACTIVE'] : undefined;
    const queries = reads && 'quorum';
    const writers = [
      ring('ingester', lifecycler('ingester', ''), {
        key: 'ring',
        periodMs: 5000,
        operation: 'Write',
        strategy: 'quorum',
        hash: 'tenant-labels',
        takesData: path !== 'segment-writer',
        selectedBy: { limits: { write_path: 'ingester' } },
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
        selectedBy: { limits: { write_path: 'segment-writer' } },
        label: 'segment-writer',
        lifecycle: { tokens: 4, minReadyMs: 30_000, unregisters: false, drainsAfterLeaving: true },
        // After v2.2.1.
        lifecyclePlaces: {
          auto_forget_unhealthy_periods: {
            yaml: 'segment_writer.auto_forget_unhealthy_periods',
            flag: 'segment-writer.auto-forget-unhealthy-periods',
          },
        },
        needs: { writes: shares.segmentWriters, voters: votersOf(settings), index: 'metastore' },
        writesToAny: true,
        writeAttempts: 6,
      }),
    ];
    return [
      ...(path === 'segment-writer' ? writers.reverse() : writers),
      ring('distributor', flat('distributor.ring', 'distributor.ring.'), {
        ...DISTRIBUTORS,
        hasHttpAddress: true,
        // From v2.1 on.
        readyWith: path && [
          ...(shares.ingesters > 0 ? ['ingester'] : []),
          ...(shares.segmentWriters > 0 ? ['segment-writer'] : []),
        ],
      }),
      ring(
        'store-gateway',
        flat('store_gateway.sharding_ring', 'store-gateway.sharding-ring.', 'factor', 'zones'),
        {
          strategy: 'any',
          hash: 'block-id',
          hasHttpAddress: true,
          reads,
          needs: { queries },
          hasHelmFactor: true,
          lifecycle: STORE_GATEWAYS,
          shardSize: shardSizeOf('store-gateway'),
        },
      ),
      ring('compactor', flat('compactor.sharding_ring', 'compactor.ring.'), {
        strategy: 'quorum',
        hash: 'fnv1a-32',
        hasHttpAddress: true,
        lifecycle: { forgetsAfter: 10 },
        shardSize: { ...shardSizeOf('compactor'), flag: 'compactor.compactor-tenant-shard-size' },
      }),
      ring('query-scheduler', flat('query_scheduler.ring', 'query-scheduler.ring.'), {
        needs: reads && ANY_ONE,
        hasHttpAddress: true,
        lifecycle: { forgetsAfter: 4 },
      }),
      ring('overrides-exporter', flat('overrides_exporter.ring', 'overrides-exporter.ring.'), {
        host: 'query-frontend',
        // After v2.2.1 it unregisters, and the running configuration says so.
        lifecycle: { forgetsAfter: 4, unregisters: false },
        users: ['overrides-exporter', 'query-frontend'],
      }),
    ];
  },
  singleBinary: (settings) => [
    ...(storageOf(settings) === 'v2'
      ? ['distributor', 'query-frontend']
      : [...IN_EVERY_BINARY, ...(hasBucket(settings) ? ['store-gateway'] : []), 'query-scheduler']),
    ...(writeSharesOf(settings).segmentWriters > 0 ? ['segment-writer', 'metastore'] : []),
  ],
  unchecked: (settings) => {
    const shared = votersOf(settings);
    const metastore = shared === undefined ? ['metastore'] : [];
    const mayWrite = writeSharesOf(settings).segmentWriters > 0;
    const mayRead = usesBackend(settings) ?? mayWrite;
    return {
      writes: mayWrite ? ['object storage', ...(hasQueue(settings) ? [] : metastore)] : [],
      queries: [
        'query-frontends',
        ...(mayRead ? ['query-backends', ...metastore, 'compaction-workers'] : []),
        ...(readsV1(settings) ? ['queriers'] : []),
        'object storage',
      ],
    };
  },
  services: servicesOf,
  // Clients of the metastore watch its endpoints, or look them up after an error.
  lookupMs: (settings) => ({
    'query-backend': GRPC_LOOKUP_MS,
    'query-scheduler': workerLookupMs(settings),
  }),
  olderData: (settings) =>
    writePathOf(settings) === 'segment-writer' && usesBackend(settings) !== false
      ? ['ingester', 'store-gateway', 'querier', 'query-scheduler']
      : [],
  background: ['compaction-worker', 'tenant-settings', 'ad-hoc-profiles', 'admin'],
  // From v2.2.0 on.
  adminPort: (settings) =>
    settings.text({ yaml: 'admin_server.mode', flag: 'admin-server.mode' }) === 'exclusive'
      ? Number(settings.text({ yaml: 'admin_server.http_listen_port' })) || 4042
      : undefined,
};

/** Pyroscope 2 has this setting. With `v1` or `v2`, the other architecture's components do not run. */
function storageOf(settings: Settings): 'v1' | 'v2' | 'v1-v2-dual' | undefined {
  const storage = settings.text({ yaml: 'architecture_storage', flag: 'architecture.storage' });
  return storage === 'v1' || storage === 'v2' || storage === 'v1-v2-dual' ? storage : undefined;
}

/** The default differs between versions, so only an empty backend proves that there is none. */
function hasBucket(settings: Settings): boolean {
  // Reading it as text records its use, but throws for a variable, which says enough here.
  return settings.below(STORAGE_BACKEND).get('') !== '' || settings.text(STORAGE_BACKEND) !== '';
}

function usesBackend(settings: Settings): boolean | undefined {
  const storage = storageOf(settings);
  if (storage === 'v1' || storage === 'v2') return storage === 'v2';
  return settings.bool({
    yaml: 'limits.enable_query_backend',
    flag: 'enable-query-backend',
    component: 'query-frontend',
  });
}

/** Whether any query goes to the queriers. With both read paths, the query-frontend sends them the time before the migration. */
function readsV1(settings: Settings): boolean {
  if (writePathOf(settings) !== 'segment-writer' || usesBackend(settings) === false) return true;
  const storage = storageOf(settings);
  if (storage !== undefined) return storage !== 'v2';
  const from = settings.text({
    yaml: 'limits.enable_query_backend_from',
    flag: 'enable-query-backend-from',
    component: 'query-frontend',
  });
  // Unset, it is Go's zero time, in the year 1.
  return from === 'auto' || /\b2\d{3}\b/.test(from ?? '');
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
    (storage && (storage === 'v1' ? 'ingester' : 'segment-writer'));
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

/** Whether the distributor's process runs a component too. Undefined if the configuration names no target. */
function runs(settings: Settings, component: string): boolean | undefined {
  const targets = settings.text({ yaml: 'target', flag: 'target' })?.split(',');
  return targets?.some((target) => target === 'all' || target === component);
}

function expectedVoters(settings: Settings): number {
  const expected = settings.text({
    yaml: 'metastore.raft.bootstrap_expect_peers',
    flag: 'metastore.raft.bootstrap-expect-peers',
    component: 'metastore',
  });
  return Math.max(1, Number(expected) || 1);
}

/** Without the metastore, a segment writer puts its metadata into a dead-letter queue, and the push succeeds. */
function hasQueue(settings: Settings): boolean {
  const place = {
    yaml: 'segment_writer.metadata_dlq_enabled',
    flag: 'segment-writer.metadata-dlq-enabled',
    component: 'segment-writer',
  };
  return settings.bool(place) ?? true;
}

/** A single binary is a segment writer and a voter of the metastore. A metastore of its own pods is in no ring. */
function votersOf(settings: Settings): Voters | undefined {
  const count = expectedVoters(settings);
  const isShared = ['metastore', 'segment-writer'].every(
    (name) => runs(settings, name) ?? count > 1,
  );
  if (!isShared || (count === 1 && writePathOf(settings) !== 'segment-writer')) return undefined;
  return { name: 'metastore', count, blocksWrites: !hasQueue(settings) };
}

/** The components of v2 that have pods of their own, and do not gossip. */
function servicesOf(settings: Settings): readonly ServiceFacts[] {
  const path = writePathOf(settings);
  const queries = usesBackend(settings) ?? path === 'segment-writer';
  const writes =
    path !== undefined && writeSharesOf(settings).segmentWriters > 0 && !hasQueue(settings);
  if (!queries && !writes) return [];
  const at = (component: string) => {
    const setting = `${component.replace('-', '_')}.address`;
    const place = { yaml: setting, flag: `${component}.address`, component: 'query-frontend' };
    return { component, setting, sources: podSources(settings.text(place) ?? '') };
  };
  const isShared = votersOf(settings) !== undefined;
  return [
    { ...at('metastore'), needs: { writes, queries }, voters: expectedVoters(settings) },
    ...(queries ? [{ ...at('query-backend'), needs: { writes: false, queries } }] : []),
  ].filter(({ component }) => !(isShared && runs(settings, component) !== false));
}
