import { parseDuration } from '@ml/config/internal';
import type { GossipSettings, RingOperation, RingStrategy } from '../contract/schema/cluster.ts';
import type { KeyHash } from '../contract/schema/owners.ts';
import type { PodSource } from './service-address.ts';

export const PRODUCT_NAMES = ['pyroscope', 'mimir', 'loki', 'tempo'] as const;

export type ProductName = (typeof PRODUCT_NAMES)[number];

/** What a product's configuration can say about a ring. */
export type SettingName =
  'prefix' | 'store' | 'period' | 'timeout' | 'factor' | 'zones' | 'excludedZones';

/** Where a setting is written: its YAML path, and its flag if it has one. */
export interface Place {
  readonly yaml: string;
  readonly flag?: string | undefined;
  /** The component that acts on it. Default: the distributor, or for a ring's setting its {@link RingFacts.users}. */
  readonly component?: string;
}

export type Places = Readonly<Partial<Record<SettingName, Place>>>;

/** The states in which an instance answers queries. */
export type ReadStates = readonly ('ACTIVE' | 'PENDING' | 'LEAVING')[];

/** The states of dskit's `Read`. */
export const READ: ReadStates = ['ACTIVE', 'PENDING', 'LEAVING'];

/** What the product's requests need of a ring. The product's verdict, its alerts and the restart gate follow from this. */
export interface Needs {
  /** The share of the writes that fail if the ring takes none, from 0 to 1. */
  readonly writes?: number | undefined;
  /** `quorum`: as {@link RingFacts.reads} says. `keys`: a replica of each key. `one`: any healthy instance. */
  readonly queries?: 'quorum' | 'keys' | 'one' | undefined;
  readonly voters?: Voters | undefined;
  /** The component outside gossip that indexes the ring's data. */
  readonly index?: string | undefined;
  /** Its processes hold no data, and an autoscaler may remove one at any time. */
  readonly isStateless?: boolean | undefined;
}

/** A Raft group whose voters run in the processes of a ring. Queries need a majority of them. */
export interface Voters {
  readonly name: string;
  readonly count: number;
  readonly blocksWrites: boolean;
}

/** A component that does not gossip. Requests need one ready pod of it, or a quorum. */
export interface ServiceFacts {
  readonly component: string;
  /** The YAML path of its address. */
  readonly setting: string;
  /** Empty: the configuration does not say where it runs. */
  readonly sources: readonly PodSource[];
  readonly needs: Readonly<Record<'writes' | 'queries', boolean>>;
  /** For a Raft group: the least number of its voters. */
  readonly voters?: number;
}

/** The components that each path needs, and that no ring shows. */
export type Unchecked = Readonly<Record<'writes' | 'queries', readonly string[]>>;

/** How an instance enters and leaves its ring. */
export interface Lifecycle {
  /** dskit's `Lifecycler`, which passes through PENDING and decides readiness. Otherwise its `BasicLifecycler`. */
  readonly isClassic: boolean;
  readonly tokens: number;
  readonly joinAfterMs: number;
  readonly observePeriodMs: number;
  readonly minReadyMs: number;
  readonly finalSleepMs: number;
  /** Whether readiness needs all instances to be healthy, or only this one. */
  readonly checksRingHealth: boolean;
  readonly unregisters: boolean;
  readonly hasTokensFile: boolean;
  /** It is JOINING until it has loaded its data. */
  readonly startsJoining: boolean;
  /** After how many heartbeat timeouts it removes another instance. 0: never. */
  readonly forgetsAfter: number;
  /** It is ready only after {@link minReadyMs}: with the classic lifecycler, and with Mimir's for ingesters without tokens. */
  readonly waitsMinReady: boolean;
  /** After its lifecycler has stopped, it serves for another {@link minReadyMs} before it exits. */
  readonly drainsAfterLeaving: boolean;
  /** When it stops, it removes itself from the owners of its partition. */
  readonly removesOwner: boolean;
}

/** The lifecycle of the store-gateways of Pyroscope and Mimir. */
export const STORE_GATEWAYS: Partial<Lifecycle> = { startsJoining: true, forgetsAfter: 10 };

/** Every write passes one distributor. */
export const DISTRIBUTORS: Partial<RingFacts> = {
  writesToAny: true,
  needs: { writes: 1, isStateless: true },
  lifecycle: { forgetsAfter: 10 },
};

/** Every query passes one of these, such as a query-scheduler. */
export const ANY_ONE: Needs = { queries: 'one', isStateless: true };

/** How a product uses one of its rings. */
export interface RingFacts {
  /** As our pages name it. */
  readonly name: string;
  /** The `name` label of the product's own ring metrics, if that differs. */
  readonly label?: string;
  /** The component whose processes register in it. */
  readonly component: string;
  /** Another component, which runs this one as a dependency and so registers in it too. */
  readonly host?: string;
  /** The components that route requests by it, and so have its settings. The first decides. */
  readonly users: readonly string[];
  /** Its key without the prefix. */
  readonly key: string;
  readonly prefix: string;
  /** Settings without a place are fixed. */
  readonly places: Places;
  readonly factor: number;
  readonly periodMs: number;
  readonly timeoutMs: number;
  readonly operation: RingOperation;
  readonly strategy: RingStrategy;
  /** With this replication factor the strategy is `any`. */
  readonly anyAtFactor?: number;
  readonly hash?: KeyHash | undefined;
  /** The product's data goes through this ring. Several have it if the configuration leaves the architecture open. */
  readonly takesData?: boolean;
  /** If the architecture is open: the configuration that decides for this ring. */
  readonly selectedBy?: Readonly<Record<string, unknown>>;
  /** Where its defaults differ from dskit's. */
  readonly lifecycle?: Partial<Lifecycle>;
  /** The settings of its lifecycle that are not in the block of the heartbeat period, by their YAML keys. */
  readonly lifecyclePlaces?: Readonly<Record<string, Place>>;
  /** With `num_tokens: 0`, an instance uses the basic lifecycler. */
  readonly allowsNoTokens?: boolean;
  /** A process is unready while the ring of one of these components has no healthy instance. */
  readonly readyWith?: readonly string[] | undefined;
  /** Absent: no write and no query depends on it. */
  readonly needs?: Needs | undefined;
  /** A write tries one instance after another, and works while any is healthy. */
  readonly writesToAny?: boolean;
  /** With {@link writesToAny}: how many instances a write tries. Default: all. */
  readonly writeAttempts?: number;
  /** Series are stored with other labels than they are hashed with, as in Pyroscope. */
  readonly rewritesLabels?: boolean;
  /** An instance's address in the ring has its HTTP port, not its gRPC port. */
  readonly hasHttpAddress?: boolean;
  /** Queries ask the whole ring, or one owner of each partition. Absent: no query depends on this ring as a whole. */
  readonly reads?: ReadStates | undefined;
  /** The key, with its prefix, of the partition ring whose owners these instances are. */
  readonly partitions?: string | undefined;
  /**
   * Queriers skip pending partitions, and partitions and instances that stopped taking writes longer ago than this.
   * Absent: they skip none.
   */
  readonly lookbackMs?: number | undefined;
  /** Writes go to the tenant's shuffle shard, whose default size is here. */
  readonly shardSize?: Place | undefined;
  /** The Helm chart sets the factor with a flag, so a file that omits it proves nothing. */
  readonly hasHelmFactor?: boolean;
  /** Its YAML path follows the product's naming, but is unconfirmed: finding no timeout there proves nothing. */
  readonly hasGuessedPath?: boolean;
}

/** A product's configuration, as its table of facts may ask it. */
export interface Settings {
  /** The value of the flag, or else of the YAML key, as a string. */
  text(place: Place): string | undefined;
  bool(place: Place): boolean | undefined;
  durationMs(place: Place): number | undefined;
  /** Whether the file has this key, even without a value. */
  has(yaml: string): boolean;
  /** The scalars below a YAML path, and the flags with a prefix, by the rest of their names in snake case. */
  below(place: Place): ReadonlyMap<string, string>;
}

/** What gossip does not tell about a product. */
export interface ProductFacts {
  readonly name: ProductName;
  readonly title: string;
  /** YAML paths that no other product has. */
  readonly marks: readonly string[];
  /** The route of its running configuration. */
  readonly configRoute: string;
  /** The default of `server.http_listen_port`. */
  readonly httpPort: number;
  /** Its gossip defaults, where they differ from dskit's. */
  readonly gossip?: Partial<GossipSettings>;
  /** Whether it turns dskit's compression off by default. */
  readonly isUncompressed?: boolean;
  /** The tenant of all data when multi-tenancy is off, and the settings that each turn it on. */
  readonly tenancy: {
    readonly tenant: string;
    readonly places: readonly Place[];
    readonly isOn: boolean;
  };
  /** Its rings, the one that takes the data first. */
  rings(settings: Settings): readonly RingFacts[];
  /** The components of `-target=all` that use gossip. */
  singleBinary(settings: Settings): readonly string[];
  unchecked(settings: Settings): Unchecked;
  services?(settings: Settings): readonly ServiceFacts[];
  /** The components that only queries of older data need. */
  olderData?(settings: Settings): readonly string[];
  /** The components whose clients cache the addresses of their pods, and for how long. */
  lookupMs(settings: Settings): Readonly<Record<string, number>>;
  /** Components that work in the background, and that may not gossip. */
  readonly background?: readonly string[];
  /** Where `/ready` is, if that is not on the HTTP port of `server`. */
  adminPort?(settings: Settings): number | undefined;
  /** Where a setting comes from that a ring does not set itself: another place, or another default. */
  inherited?(ring: RingFacts, name: SettingName, settings: Settings): Place | string | undefined;
}

/** What the single binary of every product runs. */
export const IN_EVERY_BINARY: readonly string[] = [
  'distributor',
  'ingester',
  'querier',
  'query-frontend',
  'compactor',
];

/** gRPC's `dns:///` resolver looks a name up when it loses a connection, but at most this often. */
export const GRPC_LOOKUP_MS = 30_000;

/** The longest period at which queriers and frontends look up schedulers or frontends. No default exceeds 10 s. */
export function workerLookupMs(settings: Settings): number {
  const places: readonly Place[] = [
    { yaml: 'frontend_worker.dns_lookup_duration', component: 'querier' },
    { yaml: 'querier.frontend_worker.dns_lookup_duration', component: 'querier' },
    { yaml: 'frontend.scheduler_dns_lookup_period', component: 'query-frontend' },
  ];
  // Only the restart gate needs it, so an unreadable one does not keep the node from starting.
  return Math.max(
    10_000,
    ...places.map((place) => parseDuration(settings.below(place).get('') ?? '') ?? 0),
  );
}

export const HOUR_MS = 3_600_000;

/** What most rings have. */
const USUAL = {
  prefix: 'collectors/',
  factor: 1,
  periodMs: 15_000,
  timeoutMs: 60_000,
  operation: 'WriteNoExtend',
  strategy: 'list',
} as const;

/** The users of the rings that other components read. Ingesters are none: a chart may give zone awareness to their clients alone. */
const USERS: Readonly<Record<string, readonly string[]>> = {
  ingester: ['distributor', 'querier'],
  'segment-writer': ['distributor'],
  'pattern-ingester': ['distributor', 'querier'],
  'store-gateway': ['querier', 'store-gateway'],
  'index-gateway': ['querier', 'index-gateway'],
  'query-scheduler': ['querier', 'query-frontend', 'query-scheduler'],
  querier: ['querier', 'query-frontend'],
};

/** A row of a table: a ring that only lists its processes, unless `facts` say otherwise. */
export function ring(name: string, places: Places, facts: Partial<RingFacts> = {}): RingFacts {
  const { component = name } = facts;
  const users = USERS[component] ?? [component];
  return { ...USUAL, name, key: name, component, users, places, ...facts };
}

/** The default shard size of a component, in the `limits` block of Mimir and Pyroscope. */
export function shardSizeOf(component: string): Place {
  return {
    yaml: `limits.${component.replaceAll('-', '_')}_tenant_shard_size`,
    flag: `${component}.tenant-shard-size`,
  };
}

/** The settings of a ring with one block. `more` are those that not every ring has. */
export function flat(
  yaml: string,
  flag: string | undefined,
  ...more: readonly ('factor' | 'zones' | 'excludedZones')[]
): Places {
  const at = (key: string, name = key.replaceAll('_', '-')): Place => ({
    yaml: `${yaml}.${key}`,
    flag: flag && flag + name,
  });
  const optional = {
    factor: at('replication_factor'),
    zones: at('zone_awareness_enabled'),
    excludedZones: at('excluded_zones'),
  };
  return {
    prefix: at('kvstore.prefix', 'prefix'),
    store: at('kvstore.store', 'store'),
    period: at('heartbeat_period'),
    timeout: at('heartbeat_timeout'),
    ...Object.fromEntries(more.map((name) => [name, optional[name]])),
  };
}

/** The settings of dskit's classic lifecycler. The flags of ingesters have the prefix ''. */
export function lifecycler(yaml: string, flag: string | undefined): Places {
  const at = (key: string, name: string, ingesters = name): Place => ({
    yaml: `${yaml}.lifecycler.${key}`,
    flag: flag === undefined ? undefined : flag === '' ? ingesters : flag + name,
  });
  return {
    prefix: at('ring.kvstore.prefix', 'prefix', 'ring.prefix'),
    store: at('ring.kvstore.store', 'store', 'ring.store'),
    period: at('heartbeat_period', 'heartbeat-period', 'ingester.heartbeat-period'),
    timeout: at('ring.heartbeat_timeout', 'ring.heartbeat-timeout'),
    factor: at('ring.replication_factor', 'distributor.replication-factor'),
    zones: at('ring.zone_awareness_enabled', 'distributor.zone-awareness-enabled'),
    excludedZones: at('ring.excluded_zones', 'distributor.excluded-zones'),
  };
}
