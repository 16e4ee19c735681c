import { parseDuration } from '@ml/config/internal';
import type { GossipSettings, SettingSource } from '../contract/schema/cluster.ts';
import type {
  ProductFacts,
  ProductName,
  RingFacts,
  ServiceFacts,
  SettingName,
  Unchecked,
} from './facts.ts';
import { loki } from './loki.ts';
import { mimir } from './mimir.ts';
import { pyroscope } from './pyroscope.ts';
import { booleanOf, countOf, durationOf, type Found, ProductSettings } from './settings.ts';
import { ProductSources } from './sources.ts';
import { tempo } from './tempo.ts';

export const PRODUCTS: Readonly<Record<ProductName, ProductFacts>> = {
  pyroscope,
  mimir,
  loki,
  tempo,
};

/** Renames the only tenant, in the products that have this setting. */
const NO_AUTH_TENANT = { yaml: 'no_auth_tenant', flag: 'auth.no-auth-tenant' };

/** A setting, and where it comes from. */
export interface Sourced<T> {
  readonly value: T;
  readonly source: SettingSource;
  /** The flag or YAML path that holds it. If it is assumed: what would settle it. */
  readonly origin?: string | undefined;
}

/** A ring of a product, as its configuration sets it up. */
export interface ProductRing {
  readonly facts: RingFacts;
  /** With its prefix. */
  readonly key: string;
  /** Undefined: the configuration names none. */
  readonly store: string | undefined;
  readonly factor: Sourced<number>;
  readonly zones: Sourced<boolean>;
  readonly excludedZones: Sourced<readonly string[]>;
  readonly timeoutMs: Sourced<number>;
  readonly periodMs: Sourced<number>;
  /** Undefined: the product does not shard this ring by tenant. */
  readonly shardSize: Sourced<number> | undefined;
}

/** Where the processes of a product serve HTTP. */
export interface HttpEndpoint {
  readonly scheme: 'http' | 'https';
  /** Undefined: the port of each instance's address in the ring. */
  readonly port: number | undefined;
  /** Before every route; empty if there is none. */
  readonly pathPrefix: string;
}

/** The product that runs in the cluster. */
export interface Product {
  readonly facts: ProductFacts;
  readonly sources: ProductSources;
  /** False: we were only told its name. */
  readonly hasConfig: boolean;
  /** Whether its components are known to run in separate processes. */
  readonly isSplit: boolean;
  /** The tenant of all data, if multi-tenancy is off. */
  readonly onlyTenant: string | undefined;
  /** The ring that takes the data first. */
  readonly rings: readonly ProductRing[];
  readonly unchecked: Unchecked;
  readonly services: readonly ServiceFacts[];
  /** The components that only queries of older data need. */
  readonly olderData: readonly string[];
  /** The components whose clients cache the addresses of their pods, and for how long. */
  readonly lookupMs: Readonly<Record<string, number>>;
  /** Whether its members find each other through a Kubernetes Service. */
  readonly joinsService: boolean;
  /** Whether its merges ignore ring entries that are dated over ten minutes ahead, as from Pyroscope 2.5 on. R-96 */
  readonly ignoresFutureEntries: boolean;
  readonly http: HttpEndpoint;
  readonly gossip: GossipSettings;
}

/** The product with the most marks in a parsed file. Undefined if none has any, or two have as many. */
export function recognise(yaml: unknown): ProductFacts | undefined {
  const { has } = new ProductSettings(yaml);
  const [best, second] = Object.values(PRODUCTS)
    .map((facts) => ({ facts, marks: facts.marks.filter(has).length }))
    .sort((a, b) => b.marks - a.marks);
  return best?.marks === second?.marks ? undefined : best?.facts;
}

/** Works out the settings of all rings of a product. @throws {ConfigError} for a value that makes no sense */
export function productOf(facts: ProductFacts, given: readonly ProductSettings[] = []): Product {
  const sources = new ProductSources(given);
  const settings = sources.main;
  const { tenant, places, isOn } = facts.tenancy;
  const isShared = given.length === 0 || places.some((place) => settings.bool(place) ?? isOn);
  return {
    facts,
    sources,
    hasConfig: given.length > 0,
    isSplit: sources.isSplit,
    onlyTenant: isShared ? undefined : (settings.text(NO_AUTH_TENANT) ?? tenant),
    rings: facts.rings(sources.settings).map((ring) => ringOf(facts, ring, sources)),
    unchecked: facts.unchecked(sources.settings),
    services: facts.services?.(sources.settings) ?? [],
    olderData: facts.olderData?.(sources.settings) ?? [],
    lookupMs: facts.lookupMs(sources.settings),
    joinsService: [...settings.below({ yaml: 'memberlist.join_members' }).values()].some(
      (address) => /\.svc\b/.test(address),
    ),
    // dskit got this setting at about the same time as that rule.
    ignoresFutureEntries: settings.has('memberlist.local_state_cache_enabled'),
    http: httpOf(facts, settings),
    gossip: gossipOf(facts, settings),
  };
}

/** Read from YAML alone: the flags of these names are this node's own. */
export function httpOf(
  { httpPort, adminPort }: ProductFacts,
  settings: ProductSettings,
): HttpEndpoint {
  const port = adminPort?.(settings);
  if (port !== undefined) return { scheme: 'http', port, pathPrefix: '' };
  const block = settings.below({ yaml: 'server' });
  const hasTls = ['cert_file', 'cert'].some((key) => block.get(`http_tls_config.${key}`));
  const prefix = block.get('http_path_prefix') ?? '';
  return {
    scheme: hasTls ? 'https' : 'http',
    // Only the probes need the port, so an unreadable one does not keep the node from starting.
    port: Number(block.get('http_listen_port')) || httpPort,
    pathPrefix: prefix.replace(/^\/*/, '/').replace(/\/$/, ''),
  };
}

function gossipOf({ gossip }: ProductFacts, settings: ProductSettings): GossipSettings {
  const defaults = {
    intervalMs: 200,
    nodes: 3,
    pushPullMs: 30_000,
    retransmitFactor: 4,
    ...gossip,
  };
  const block = settings.below({ yaml: 'memberlist' });
  const durationMs = (key: string): number | undefined => parseDuration(block.get(key) ?? '');
  return {
    intervalMs: durationMs('gossip_interval') ?? defaults.intervalMs,
    nodes: Number(block.get('gossip_nodes')) || defaults.nodes,
    pushPullMs: durationMs('pull_push_interval') ?? defaults.pushPullMs,
    retransmitFactor: Number(block.get('retransmit_factor')) || defaults.retransmitFactor,
  };
}

/** A ring by the configuration of a component that uses it. Another component's defaults prove nothing: it may lack a flag. */
function ringOf(product: ProductFacts, facts: RingFacts, sources: ProductSources): ProductRing {
  const ofUser = sources.of(facts.users);
  const ofMembers = sources.of([facts.component]);
  const ring = ringIn(product, facts, ofUser ?? ofMembers ?? sources.main);
  const users = facts.users.flatMap((name) => {
    const settings = sources.own(name);
    return settings ? [{ name, ring: ringIn(product, facts, settings) }] : [];
  });
  const mayLackFlag = (name: SettingName, source: ProductSettings | undefined): boolean =>
    sources.isSplit && source === undefined && facts.places[name]?.flag !== undefined;
  const checked = <T>(name: SettingName, setting: Sourced<T>, fallback: T): Sourced<T> => {
    const isFlag = setting.origin?.startsWith('-') === true;
    if (!mayLackFlag(name, ofUser) || isFlag || setting.value !== fallback) return setting;
    return assumed(setting.value, `another -product.config=<URL of the ${facts.users[0]}>`);
  };
  // As during a migration to zones. One set of rules cannot judge both their requests.
  const agreed = <T>(of: (ring: ProductRing) => Sourced<T>): Sourced<T> => {
    const { value } = of(ring);
    if (users.every((user) => of(user.ring).value === value)) return of(ring);
    const values = users.map((user) => `${user.name} ${of(user.ring).value}`).join(', ');
    return assumed(value, `-product.config of components that agree (now ${values})`);
  };
  const { periodMs } = ofMembers ? ringIn(product, facts, ofMembers) : ring;
  const isPeriodOpen = mayLackFlag('period', ofMembers) && periodMs.value === facts.periodMs;
  return {
    ...ring,
    factor: checked(
      'factor',
      agreed(({ factor }) => factor),
      facts.factor,
    ),
    zones: checked(
      'zones',
      agreed(({ zones }) => zones),
      false,
    ),
    timeoutMs: checked('timeout', ring.timeoutMs, facts.timeoutMs),
    // The observed period replaces a default.
    periodMs: isPeriodOpen ? { value: facts.periodMs, source: 'product-default' } : periodMs,
  };
}

/** @param origin what would settle it. */
export function assumed<T>(value: T, origin?: string): Sourced<T> {
  return { value, source: 'assumed', origin };
}

function ringIn(product: ProductFacts, facts: RingFacts, settings: ProductSettings): ProductRing {
  const read = <T>(name: SettingName, fallback: T, parse: (found: Found) => T): Sourced<T> => {
    const place = facts.places[name];
    const from =
      place && (settings.find(place) ? place : product.inherited?.(facts, name, settings));
    if (typeof from === 'string') {
      return { value: parse({ text: from, origin: '' }), source: 'product-default' };
    }
    return sourced(from && settings.find(from), fallback, parse);
  };
  const text = (found: Found): string => found.text;
  const { shardSize } = facts;
  const factor = read('factor', facts.factor, (found) => countOf(found, 1000));
  return {
    facts,
    key: read('prefix', facts.prefix, text).value + facts.key,
    store: read<string | undefined>('store', undefined, text).value,
    // A running configuration shows 0 for a component that is turned off.
    factor: factor.value > 0 ? factor : { value: facts.factor, source: 'product-default' },
    zones: read('zones', false, booleanOf),
    excludedZones: read<readonly string[]>('excludedZones', [], (found) =>
      found.text
        .split(',')
        .map((zone) => zone.trim())
        .filter((zone) => zone !== ''),
    ),
    timeoutMs: read('timeout', facts.timeoutMs, durationOf),
    periodMs: read('period', facts.periodMs, durationOf),
    shardSize: shardSize && sourced(settings.find(shardSize), 0, (found) => countOf(found, 1e6)),
  };
}

function sourced<T>(found: Found | undefined, fallback: T, parse: (found: Found) => T): Sourced<T> {
  if (found === undefined) return { value: fallback, source: 'product-default' };
  return { value: parse(found), source: 'product-config', origin: found.origin };
}
