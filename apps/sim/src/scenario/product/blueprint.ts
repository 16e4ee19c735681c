import { PRODUCTS, type ProductFacts, type ProductName } from '@ml/server/internal';
import {
  componentsOf,
  OBSERVER,
  type ProductSetup,
  SINGLE_BINARY,
  setupOf,
} from '../../world/product/setup.ts';
import { overlaid, type SimConfig } from '../../world/servers/config.ts';
import { type ConfigTree, configOf, memberlistBlock } from '../config-tree.ts';
import type { NodeGroup, ScenarioText } from '../schema.ts';
import { nested, RecordingSettings, settingPath } from './settings.ts';

/** Keys of the `memberlist` block that describe real hosts. The simulation has its own addresses and DNS, and no TLS. */
const OF_HOSTS = /^(node_name|advertise_|bind_|tls_|rejoin_seed_nodes|join_members)/;
const SIMULATED_NAME = /\.sim(:\d+)?$/;

/** What a node runs, and its configuration in the keys of that software. */
export interface Blueprint {
  /** Undefined: ml-server. */
  readonly product: ProductName | undefined;
  readonly component: string | undefined;
  readonly tree: ConfigTree;
  readonly isBehindService?: boolean | undefined;
}

type ProductBlueprint = Blueprint & { readonly product: ProductName };

/** All of a scenario. Their components settle an architecture that the configuration leaves open. */
type Groups = readonly Pick<NodeGroup, 'component'>[];

/** A blueprint, as a node needs it. */
export interface Resolved {
  readonly config: SimConfig;
  readonly product: ProductSetup | undefined;
  /** Whether a setting, by its keys as written, has an effect. */
  readonly uses: (keys: readonly string[]) => boolean;
}

/** A group of other software than the scenario's takes only the `memberlist` block of the scenario's configuration. */
export function blueprintOf(text: ScenarioText, group: Partial<NodeGroup>): Blueprint {
  const { product: common = 'ml-server' } = text;
  const { product = common, component, config } = group;
  const shared = memberlistBlock(text.config);
  const base =
    product === common
      ? text.config
      : { memberlist: common === 'ml-server' ? shared : withoutHosts(shared) };
  const software =
    product === 'ml-server'
      ? { product: undefined, component: undefined }
      : { product, component: component ?? SINGLE_BINARY, isBehindService: text.behind_service };
  return { ...software, tree: config === undefined ? base : overlaid(base, config) };
}

/** A blueprint with some settings changed. */
export function patched(blueprint: Blueprint, change: ConfigTree): Blueprint {
  const tree = overlaid(blueprint.tree, nested(change, blueprint.product));
  return { ...blueprint, tree };
}

/** @throws {ConfigError} */
export function resolved(blueprint: Blueprint, groups: Groups): Resolved {
  const { product: name, tree } = blueprint;
  if (name === undefined) return { config: configOf(tree), product: undefined, uses: () => true };
  const product = productSetupOf({ ...blueprint, product: name }, groups);
  const read = settingsRead({ ...blueprint, product: name }, groups);
  const memberlist = withoutHosts(memberlistBlock(tree));
  return {
    config: configOf(
      { ...gossipDefaults(PRODUCTS[name]), ring: ringBlock(product) },
      { memberlist },
    ),
    product,
    uses: (keys) => {
      const path = settingPath(keys, name);
      return read.has(path) || (/^memberlist\.(\w+)/.exec(path)?.[1] ?? '') in memberlist;
    },
  };
}

/** The part of {@link resolved} that is about rings. @throws {ConfigError} */
export function productSetupOf(blueprint: ProductBlueprint, groups: Groups): ProductSetup {
  const { product, component = SINGLE_BINARY } = blueprint;
  return setupOf(
    PRODUCTS[product],
    component,
    settingsOf(blueprint, groups),
    blueprint.isBehindService,
  );
}

/** The paths that the setup depends on, apart from the rings in which no group registers. */
function settingsRead(blueprint: ProductBlueprint, groups: Groups): ReadonlySet<string> {
  const { product, component = SINGLE_BINARY, tree } = blueprint;
  const facts = PRODUCTS[product];
  const settings = settingsOf(blueprint, groups);
  const deployed = new Set(
    groups.flatMap((group) => componentsOf(facts, group.component ?? SINGLE_BINARY, settings)),
  );
  const rings = facts
    .rings(settings)
    .filter(
      (ring) => ring.takesData || deployed.has(ring.component) || deployed.has(ring.host ?? ''),
    );
  setupOf({ ...facts, rings: () => rings }, component, settings, blueprint.isBehindService);
  // The group's component replaces another target.
  if (tree['target'] === component) settings.read.add('target');
  else settings.read.delete('target');
  return settings.read;
}

function settingsOf(
  { product, component = SINGLE_BINARY, tree }: ProductBlueprint,
  groups: Groups,
): RecordingSettings {
  const target = component === OBSERVER ? 'distributor' : component;
  return new RecordingSettings(withArchitecture(PRODUCTS[product], { ...tree, target }, groups));
}

function withArchitecture(facts: ProductFacts, tree: ConfigTree, groups: Groups): ConfigTree {
  const open = facts.rings(new RecordingSettings(tree)).filter(({ takesData }) => takesData);
  if (open.length < 2) return tree;
  const named = open.find((ring) => groups.some(({ component }) => component === ring.component));
  return overlaid(tree, (named ?? open[0])?.selectedBy ?? {});
}

export function withoutHosts(memberlist: ConfigTree): ConfigTree {
  const isSimulated = (entries: unknown): boolean =>
    [entries].flat().every((entry) => SIMULATED_NAME.test(String(entry)));
  return Object.fromEntries(
    Object.entries(memberlist).filter(
      ([key, value]) => !OF_HOSTS.test(key) || (key === 'join_members' && isSimulated(value)),
    ),
  );
}

function gossipDefaults({ gossip = {}, isUncompressed }: ProductFacts): ConfigTree {
  const { intervalMs, nodes, retransmitFactor } = gossip;
  return {
    memberlist: {
      gossip_interval: intervalMs && `${intervalMs}ms`,
      gossip_nodes: nodes,
      retransmit_factor: retransmitFactor,
      compression_enabled: isUncompressed !== true,
    },
  };
}

/** The ring that takes the data, in ml-server's options: an observer reads it by these, and so do the checks. */
function ringBlock({ main: { key, rules } }: ProductSetup): ConfigTree {
  const nameAt = key.lastIndexOf('/') + 1;
  return {
    mode: 'observer',
    prefix: key.slice(0, nameAt),
    key: key.slice(nameAt),
    replication_factor: rules.factor.value,
    zone_awareness_enabled: rules.zones.value,
    excluded_zones: rules.excludedZones.value,
    heartbeat_timeout: `${rules.timeoutMs.value}ms`,
  };
}
