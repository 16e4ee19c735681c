import {
  DISTRIBUTORS,
  many,
  ProductCluster,
  SEGMENT_WRITERS,
  STORE_GATEWAYS,
} from './product-cluster.ts';

type State = 'ACTIVE' | 'PENDING' | 'LEAVING';

/** How a product's source asks a ring, written down apart from the server's tables. Without a rule, one instance is enough. */
export interface RingUse {
  readonly key: string;
  /** Each key needs a quorum under this operation. */
  readonly write?: 'Write' | 'WriteNoExtend';
  /** Queries ask the whole ring, or an owner of each partition, and accept these states. */
  readonly read?: readonly State[];
  /** The key of the partition ring that its instances own. */
  readonly partitions?: string;
  /** Each key needs one replica. */
  readonly anyReplica?: boolean;
  /** A majority of all instances must run. */
  readonly votes?: boolean;
}

/** The size and settings of a deployment. It has as many zones as replicas. */
export interface Shape {
  readonly factor: number;
  readonly perZone: number;
  readonly isZoneAware: boolean;
  readonly timeout?: string;
}

export interface Architecture {
  readonly title: string;
  readonly config: (ring: object, instances: number) => object;
  /** The rings of each kind of process. The first is the main ring. */
  readonly roles: Readonly<Record<string, readonly RingUse[]>>;
}

const INGESTERS = 'collectors/ring';
const READ: readonly State[] = ['ACTIVE', 'PENDING', 'LEAVING'];
const distributor = [{ key: DISTRIBUTORS }];
const ingesterV1: RingUse = { key: INGESTERS, write: 'Write', read: ['ACTIVE'] };
const gatewayV1: RingUse = { key: STORE_GATEWAYS, read: ['ACTIVE'] };

const lifecycler = (ring: object) => ({ ingester: { lifecycler: { ring } } });
const gateways = (ring: object) => ({ store_gateway: { sharding_ring: ring } });
const pyroscope = (ring: object, limits: object = { write_path: '' }) => ({
  pyroscopedb: {},
  limits,
  ...lifecycler(ring),
  ...gateways(ring),
});
const pyroscopeV2 = (target: string, voters: number) => ({
  target,
  limits: { write_path: 'segment-writer' },
  metastore: { raft: { bootstrap_expect_peers: voters } },
});

export const ARCHITECTURES: readonly Architecture[] = [
  {
    title: 'Pyroscope v1',
    config: (ring) => pyroscope(ring),
    roles: { ingester: [ingesterV1], gateway: [gatewayV1], distributor },
  },
  {
    title: 'Pyroscope v1 as single binaries',
    config: (ring) => pyroscope(ring),
    roles: { pyroscope: [ingesterV1, gatewayV1, ...distributor] },
  },
  {
    title: 'Pyroscope v2',
    config: () => pyroscopeV2('distributor', 1),
    roles: { writer: [{ key: SEGMENT_WRITERS }], distributor },
  },
  {
    title: 'Pyroscope v2 as single binaries',
    config: (_, instances) => pyroscopeV2('all', instances),
    roles: { pyroscope: [{ key: SEGMENT_WRITERS, votes: true }, ...distributor] },
  },
  {
    title: 'Pyroscope with a combined write path',
    config: (ring) =>
      pyroscope(ring, {
        write_path: 'combined',
        write_path_ingester_weight: 0.5,
        write_path_segment_writer_weight: 1,
      }),
    roles: { ingester: [ingesterV1], writer: [{ key: SEGMENT_WRITERS }], distributor },
  },
  {
    title: 'Mimir',
    config: (ring) => ({ blocks_storage: {}, ingester: { ring }, ...gateways(ring) }),
    roles: {
      ingester: [{ key: INGESTERS, write: 'WriteNoExtend', read: ['ACTIVE', 'PENDING'] }],
      gateway: [{ key: STORE_GATEWAYS, anyReplica: true }],
      distributor,
    },
  },
  {
    title: 'Mimir on Kafka',
    config: (ring) => ({ ingest_storage: { enabled: true }, ingester: { ring } }),
    roles: {
      ingester: [
        {
          key: INGESTERS,
          read: ['ACTIVE', 'PENDING'],
          partitions: 'collectors/ingester-partitions',
        },
      ],
      distributor,
    },
  },
  {
    title: 'Loki',
    config: (ring) => ({ schema_config: {}, ...lifecycler(ring) }),
    roles: { ingester: [{ key: INGESTERS, write: 'WriteNoExtend', read: READ }], distributor },
  },
  {
    title: 'Loki on Kafka',
    config: (ring) => ({
      schema_config: {},
      distributor: { ingester_writes_enabled: false },
      querier: { query_partition_ingesters: true },
      ...lifecycler(ring),
    }),
    roles: {
      ingester: [{ key: INGESTERS, read: READ, partitions: 'collectors/ingester-partitions-key' }],
      distributor,
    },
  },
  {
    title: 'Tempo 2',
    config: (ring) => ({ usage_report: {}, ...lifecycler(ring) }),
    roles: { ingester: [{ key: INGESTERS, write: 'Write', read: READ }], distributor },
  },
  {
    title: 'Tempo 3',
    config: (ring) => ({ live_store: { ring } }),
    roles: {
      store: [
        { key: 'collectors/live-store', read: READ, partitions: 'collectors/livestore-partitions' },
      ],
      distributor,
    },
  },
];

/** Starts all processes of an architecture, named `<role>-<zone>-<ordinal>`, and an observer. */
export async function deploy(
  { config, roles }: Architecture,
  { factor, perZone, isZoneAware, timeout = '1m' }: Shape,
): Promise<ProductCluster> {
  const ring = {
    replication_factor: factor,
    zone_awareness_enabled: isZoneAware,
    heartbeat_timeout: timeout,
  };
  const [main] = Object.values(roles).flat();
  const shared = config(ring, factor * perZone);
  // As in Pyroscope's chart, distributors do not get the store-gateways' settings.
  const components =
    'gateway' in roles
      ? [
          { ...shared, ...gateways({ replication_factor: 1 }), target: 'distributor' },
          { ...shared, target: 'querier' },
        ]
      : [shared];
  const configs = components.map((one) => JSON.stringify(one, undefined, 1));
  const cluster = await ProductCluster.open(configs, main?.key);
  for (const [role, uses] of Object.entries(roles)) {
    const keys = uses.map(({ key }) => key);
    const instances =
      role === 'distributor'
        ? many(role, 2)
        : [...'abcde'.slice(0, factor)].flatMap((zone) =>
            many(`${role}-${zone}`, perZone).map(({ id }) => ({
              id,
              zone: `zone-${zone}`,
              tokens: 6,
            })),
          );
    await cluster.start(instances, keys);
  }
  if (main?.partitions !== undefined) await cluster.partition(main.partitions, perZone);
  await cluster.runFor(3000);
  await cluster.observe();
  await cluster.runFor(2000);
  return cluster;
}
