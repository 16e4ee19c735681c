import { ConfigError } from '@ml/config';
import {
  componentsOfTarget,
  GROUP_TARGETS,
  knownRules,
  type Lifecycle,
  lifecycleOf,
  lifecyclePlace,
  METASTORE_MIN_READY,
  type Product,
  type ProductFacts,
  type ProductRing,
  ProductSettings,
  productOf,
  type RingRules,
} from '@ml/server/internal';

/** The component that runs all others in one process. */
export const SINGLE_BINARY = 'all';
/** The component that stands for an `ml-server` with `-product.config`. */
export const OBSERVER = 'observer';
/** Components of Pyroscope's v2 storage that do not gossip. */
export const OUTSIDE_GOSSIP: readonly string[] = ['metastore', 'query-backend'];

/** A gossiped ring, as one process's configuration describes it. */
export interface KnownRing {
  /** The component that registers in it. */
  readonly name: string;
  readonly key: string;
  readonly takesData: boolean;
  readonly rules: RingRules;
  /** The YAML path of its replication factor, if a product lets that be set. */
  readonly factorSetting?: string | undefined;
}

/** A ring in which a process registers. */
export interface Membership {
  readonly ring: KnownRing;
  readonly lifecycle: Lifecycle;
  /** The zone that the configuration names. Undefined if the ring has no zones. */
  readonly zone: string | undefined;
  /** The process is unready while one of these rings has no healthy instance. */
  readonly readyWith: readonly KnownRing[];
}

/** A component without a ring, of which requests need one process or a quorum. */
export interface Dependency {
  readonly component: string;
  readonly needs: Readonly<Record<'writes' | 'queries', boolean>>;
  readonly voters?: number;
}

/** What one process of a Grafana product does in gossip. */
export interface ProductSetup {
  readonly title: string;
  readonly components: readonly string[];
  /** The ring that takes the data. */
  readonly main: KnownRing;
  readonly rings: readonly KnownRing[];
  readonly memberships: readonly Membership[];
  readonly dependencies: readonly Dependency[];
  /** Set if the process gets requests only while it is ready. `metastoreMs`: the minimum ready time of its metastore. */
  readonly service?: { readonly metastoreMs: number } | undefined;
  /** Settings that are in effect, and that the simulation lacks. */
  readonly unmodelled: readonly string[];
}

/** The values that `component` can have. */
export function componentNames(facts: ProductFacts): readonly string[] {
  const rings = facts.rings(new ProductSettings({}));
  return [
    ...new Set([
      SINGLE_BINARY,
      ...rings.map(({ component }) => component),
      'querier',
      'query-frontend',
      ...(facts.services ? OUTSIDE_GOSSIP : []),
      ...(facts.background ?? []),
      ...(facts.name === 'loki' || facts.name === 'mimir' ? GROUP_TARGETS : []),
      OBSERVER,
    ]),
  ];
}

/** The components that a target runs. */
export function componentsOf(
  facts: ProductFacts,
  target: string,
  settings: ProductSettings,
): readonly string[] {
  return target === SINGLE_BINARY ? facts.singleBinary(settings) : componentsOfTarget(target);
}

/** @param target one of {@link componentNames}. @throws {ConfigError} */
export function setupOf(
  facts: ProductFacts,
  target: string,
  settings: ProductSettings,
  isBehindService = false,
): ProductSetup {
  const product = productOf(facts, [settings]);
  const components = componentsOf(facts, target, settings);
  const gossiped = product.rings.filter(({ store = 'memberlist' }) => store === 'memberlist');
  const known = (ring: ProductRing): KnownRing => ({
    name: ring.facts.component,
    key: ring.key,
    takesData: ring.facts.takesData === true,
    rules: knownRules(product, ring),
    factorSetting: ring.facts.places.factor?.yaml,
  });
  const own = gossiped.filter(({ facts: { component, host } }) =>
    components.some((name) => name === component || name === host),
  );
  return {
    title: facts.title,
    components,
    main: known(dataRingOf(product)),
    rings: gossiped.map(known),
    memberships: own.map((ring) => ({
      ring: known(ring),
      lifecycle: lifecycleOf(ring.facts, settings),
      zone: zoneOf(ring, settings),
      readyWith: gossiped.map(known).filter(({ name }) => ring.facts.readyWith?.includes(name)),
    })),
    dependencies: dependenciesOf(product),
    service: isBehindService ? { metastoreMs: metastoreMsOf(components, settings) } : undefined,
    unmodelled: own.flatMap((ring) => unmodelledOf(ring, settings)),
  };
}

function metastoreMsOf(components: readonly string[], settings: ProductSettings): number {
  return components.includes('metastore')
    ? (settings.durationMs(METASTORE_MIN_READY) ?? 15_000)
    : 0;
}

function dataRingOf({ rings, facts: { title } }: Product): ProductRing {
  const ring = rings.find(({ facts }) => facts.takesData);
  if (ring !== undefined && (ring.store ?? 'memberlist') === 'memberlist') return ring;
  const message =
    ring === undefined
      ? `the single binary of this version of ${title} does not gossip its ring: give each group a component`
      : `${ring.facts.places.store?.yaml} (set or inherited) is ${JSON.stringify(ring.store)}, and only gossiped rings can be simulated: set it to memberlist`;
  throw new ConfigError([{ source: 'check', message }]);
}

function zoneOf({ facts }: ProductRing, settings: ProductSettings): string | undefined {
  if ((facts.places.zones ?? facts.partitions) === undefined) return undefined;
  const [zone = ''] = ['availability_zone', 'instance_availability_zone'].flatMap(
    (key) => settings.text(lifecyclePlace(facts, key)) ?? [],
  );
  return zone;
}

function dependenciesOf({ rings, services }: Product): readonly Dependency[] {
  return [
    { component: 'query-frontend', needs: { writes: false, queries: true } },
    ...services.map(({ component, needs, voters }) => ({
      component,
      needs,
      ...(voters && { voters }),
    })),
    ...rings
      .flatMap(({ facts }) => facts.needs?.voters ?? [])
      .map(({ name, count, blocksWrites }) => ({
        component: name,
        needs: { writes: blocksWrites, queries: true },
        voters: count,
      })),
  ];
}

function unmodelledOf({ facts, shardSize }: ProductRing, settings: ProductSettings): string[] {
  const stability = lifecyclePlace(facts, 'wait_stability_min_duration');
  const strategy = lifecyclePlace(facts, 'token_generation_strategy');
  const forgets = { yaml: 'ingester.autoforget_unhealthy', flag: 'ingester.autoforget-unhealthy' };
  return [
    shardSize?.value && `${facts.shardSize?.yaml}: requests are judged on the whole ring`,
    settings.durationMs(stability) && `${stability.yaml}: instances do not wait`,
    settings.text(strategy) === 'spread-minimizing' && `${strategy.yaml}: tokens are random`,
    facts.component === 'ingester' &&
      settings.bool(forgets) &&
      `${forgets.yaml}: ingesters stay until a "forget" of the timeline`,
  ].filter((line) => typeof line === 'string');
}
