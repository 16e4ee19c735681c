import { componentsOfTarget, GROUP_TARGETS, type ProductName } from '@ml/server/internal';
import type { ConfigTree } from '../../scenario/config-tree.ts';
import { productSetupOf, resolved } from '../../scenario/product/blueprint.ts';
import { nested } from '../../scenario/product/settings.ts';
import { type KnownRing, SINGLE_BINARY } from '../../world/product/setup.ts';

/** Settings by YAML path, as `gossipSettingsOf` gives them. */
export type FlatSettings = Readonly<Record<string, string>>;

export interface Pod {
  readonly component: string;
  /** Empty if it is unknown. */
  readonly zone: string;
  /** Its Deployment or StatefulSet, if that is known. */
  readonly workload?: {
    readonly name: string;
    /** Those in which the workloads differ. */
    readonly settings: FlatSettings;
    /** Whether Grafana's rollout operator restarts it, which takes one zone at a time. */
    readonly rollsByZone: boolean;
  };
}

/** What is known of a real cluster. */
export interface Deployment {
  readonly product: ProductName;
  readonly settings: FlatSettings;
  readonly pods: readonly Pod[];
  /** Whether only ready pods get requests. */
  readonly isBehindService?: boolean | undefined;
  /** What was assumed, a sentence for each. */
  readonly notes: readonly string[];
  /** What can make the scenario's answer wrong. */
  readonly warnings?: readonly string[] | undefined;
}

/** The smallest number of pods with which a quorum survives the loss of one. */
const REPLICAS = 3;
const STATELESS_REPLICAS = 2;
export const ASSUMED_ZONES: readonly string[] = ['zone-a', 'zone-b', 'zone-c'];

/**
 * A configuration does not say how many pods run, so this is a small deployment of what its requests need.
 * @param count the pods that take the data. Default: as many as there are replicas.
 * @param seeds the entries of `join_members`, whose names may show zones.
 * @throws {ConfigError}
 */
export function assumedDeployment(
  product: ProductName,
  settings: FlatSettings,
  count: number | undefined,
  seeds: readonly string[],
): Deployment {
  const { target: given = '' } = settings;
  const isSingle = /(^|,)(all|scalable-single-binary)(,|$)/.test(given);
  const component = isSingle ? SINGLE_BINARY : 'distributor';
  const setup = productSetupOf({ product, component, tree: treeOf(product, settings) }, []);
  const grouped = GROUP_TARGETS.includes(given) ? GROUP_TARGETS : [];
  const counts = new Map<string, number>();
  const need = (name: string, pods: number): void => {
    const target = isSingle
      ? component
      : (grouped.find((one) => componentsOfTarget(one).includes(name)) ?? name);
    if (!counts.has(target)) counts.set(target, pods);
  };
  const zones = ownerZones(product, setup.main, seeds);
  const named = seeds.filter(
    (seed) => seed.includes(`${setup.main.name}-zone-`) && /-\d+\b/.test(seed),
  ).length;
  const wanted = count ?? Math.max(REPLICAS, setup.main.rules.factor.value, named);
  // Every zone needs an owner of each partition.
  need(setup.main.name, Math.ceil(wanted / (zones.length || 1)) * (zones.length || 1));
  const [dataTarget] = counts.keys();
  need('distributor', STATELESS_REPLICAS);
  const queried = setup.rings.filter(({ rules }) => rules.needs?.queries);
  need(queried.length > 0 ? 'querier' : 'query-frontend', STATELESS_REPLICAS);
  for (const { name, rules } of setup.rings) {
    const isStore = ['ingester', 'store-gateway'].includes(name) && rules.needs?.queries;
    if (isStore || rules.needs?.writes) need(name, Math.max(REPLICAS, rules.factor.value));
  }
  for (const { component: name, voters } of setup.dependencies) {
    if (voters !== undefined) need(name, Math.max(REPLICAS, voters));
  }
  return {
    product,
    settings,
    pods: [...counts].flatMap(([name, length]) =>
      Array.from({ length }, (_, at) => ({
        component: name,
        zone: (name === dataTarget && zones[at % zones.length]) || '',
      })),
    ),
    notes: [
      'The components and their counts are assumed. A group without a component is the single binary.',
      ...(zones.length > 0
        ? [`Each partition is assumed to have an owner in each of ${zones.length} zones.`]
        : []),
      'Add your flags to config, or give init the output of helm template: the charts set some replication factors and zone awareness by flag.',
    ],
  };
}

/** The zones in which each partition has an owner. None if there are no partitions, or each has one owner. */
function ownerZones(
  product: ProductName,
  { name, rules }: KnownRing,
  seeds: readonly string[],
): readonly string[] {
  if (rules.partitions === undefined) return [];
  const pods = seeds.filter((seed) => seed.includes(`${name}-`));
  const named = new Set(pods.flatMap((seed) => /zone-[a-z0-9]+/.exec(seed) ?? []));
  if (named.size > 1) return [...named];
  if (rules.zones.value) return ASSUMED_ZONES;
  // Tempo has no setting for zone awareness, and its distributed example has two zones.
  return product === 'tempo' && !pods.some((seed) => /-\d+\b/.test(seed))
    ? ASSUMED_ZONES.slice(0, 2)
    : [];
}

/** The settings of a deployment without those that change nothing for its pods, such as defaults. @throws {ConfigError} */
export function essentialSettings({
  product,
  settings,
  pods,
  isBehindService,
}: Deployment): ConfigTree {
  const groups = [...new Set(pods.map(({ component }) => component))].map((component) => ({
    component,
  }));
  const gossipOf = (tree: ConfigTree): unknown =>
    resolved({ product, component: groups[0]?.component, tree }, groups).config.memberlist;
  const ringsOf = (tree: ConfigTree): unknown =>
    groups.map(({ component }) => {
      const { rings: _, ...used } = productSetupOf(
        { product, component, tree, isBehindService },
        groups,
      );
      return used;
    });
  const kept = new Map(Object.entries(settings).filter(([path]) => path !== 'target'));
  const effectOn = (part: typeof ringsOf): string =>
    JSON.stringify(part(treeOf(product, Object.fromEntries(kept))), (key, value) =>
      key === 'source' || key === 'origin' ? undefined : value,
    );
  const whole = new Map([gossipOf, ringsOf].map((part) => [part, effectOn(part)]));
  for (const [path, value] of [...kept].reverse()) {
    const part = path.startsWith('memberlist.') ? gossipOf : ringsOf;
    kept.delete(path);
    if (effectOn(part) !== whole.get(part)) kept.set(path, value);
  }
  return treeOf(product, Object.fromEntries([...kept].reverse()));
}

export function treeOf(product: ProductName, settings: FlatSettings): ConfigTree {
  const typed = (text: string): unknown =>
    /^(\{\}|true|false|0|[1-9]\d{0,8})$/.test(text) ? JSON.parse(text) : text;
  const entries = Object.entries(settings).map(([path, text]) => [path, typed(text)]);
  return nested(Object.fromEntries(entries), product);
}
