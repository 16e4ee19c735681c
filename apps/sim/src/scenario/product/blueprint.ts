import { isRecord } from '@ml/runtime';
import {
  type Found,
  type Place,
  PRODUCTS,
  type ProductFacts,
  type ProductName,
  ProductSettings,
} from '@ml/server/internal';
import { OBSERVER, type ProductSetup, SINGLE_BINARY, setupOf } from '../../world/product/setup.ts';
import { overlaid, type SimConfig } from '../../world/servers/config.ts';
import { type ConfigTree, configOf, leavesOf, memberlistBlock, withValue } from '../config-tree.ts';
import { withYamlNames, yamlPathOf } from '../option-names.ts';
import type { NodeGroup, ScenarioText } from '../schema.ts';

/** Keys of the `memberlist` block that describe real hosts. The simulation has its own addresses and DNS, and no TLS. */
const OF_HOSTS = /^(node_name|advertise_|bind_|tls_|rejoin_seed_nodes|join_members)/;
const SIMULATED_NAME = /\.sim(:\d+)?$/;

/** What a node runs, and its configuration in the keys of that software. */
export interface Blueprint {
  /** Undefined: ml-server. */
  readonly product: ProductName | undefined;
  readonly component: string | undefined;
  readonly tree: ConfigTree;
}

/** A blueprint, as a node needs it. */
export interface Resolved {
  readonly config: SimConfig;
  readonly product: ProductSetup | undefined;
  /** Whether the value at a dotted path has an effect. */
  readonly uses: (path: string) => boolean;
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
      : { product, component: component ?? SINGLE_BINARY };
  return { ...software, tree: config === undefined ? base : overlaid(base, config) };
}

/** A blueprint with some settings changed. */
export function patched(blueprint: Blueprint, change: ConfigTree): Blueprint {
  const tree = overlaid(blueprint.tree, nested(change, blueprint.product));
  return { ...blueprint, tree };
}

/** Turns dotted keys into blocks, and flags that we know into YAML keys. A product's other flags are found by their names. */
export function nested(block: ConfigTree, product: string | undefined): ConfigTree {
  if (product === undefined || product === 'ml-server') return withYamlNames(block, () => {});
  return leavesOf(block).reduce<ConfigTree>(
    (tree, [keys, value]) => overlaid(tree, withValue({}, productPath(keys).split('.'), value)),
    {},
  );
}

/** The dotted path that {@link nested} gives a product's setting. */
export function productPath(keys: readonly string[]): string {
  const name = keys.join('.').replace(/^--?/, '');
  const ours = yamlPathOf(name);
  return ours?.startsWith('memberlist.') ? ours : name;
}

/** @param groups all of the scenario. Their components settle an architecture that the configuration leaves open. @throws {ConfigError} */
export function resolved(
  blueprint: Blueprint,
  groups: readonly Pick<NodeGroup, 'component'>[],
): Resolved {
  const { product: name, tree } = blueprint;
  if (name === undefined) return { config: configOf(tree), product: undefined, uses: () => true };
  const { product, read } = productSetupOf({ ...blueprint, product: name }, groups);
  const memberlist = withoutHosts(memberlistBlock(tree));
  return {
    config: configOf(
      { ...gossipDefaults(PRODUCTS[name]), ring: ringBlock(product) },
      { memberlist },
    ),
    product,
    uses: (path) => read.has(path) || (/^memberlist\.(\w+)/.exec(path)?.[1] ?? '') in memberlist,
  };
}

/** The part of {@link resolved} that is about rings, with the YAML paths and flags that it has read. @throws {ConfigError} */
export function productSetupOf(
  { product, component = SINGLE_BINARY, tree }: Blueprint & { readonly product: ProductName },
  groups: readonly Pick<NodeGroup, 'component'>[],
): { readonly product: ProductSetup; readonly read: ReadonlySet<string> } {
  const facts = PRODUCTS[product];
  const target = component === OBSERVER ? 'distributor' : component;
  const settings = new RecordingSettings(withArchitecture(facts, { ...tree, target }, groups));
  const setup = setupOf(facts, component, settings);
  // The group's component has replaced it.
  if (tree['target'] !== target) settings.read.delete('target');
  return { product: setup, read: settings.read };
}

function withArchitecture(
  facts: ProductFacts,
  tree: ConfigTree,
  groups: readonly Pick<NodeGroup, 'component'>[],
): ConfigTree {
  const open = facts.rings(new RecordingSettings(tree)).filter(({ takesData }) => takesData);
  if (open.length < 2) return tree;
  const named = open.find((ring) => groups.some(({ component }) => component === ring.component));
  return overlaid(tree, (named ?? open[0])?.selectedBy ?? {});
}

function withoutHosts(memberlist: ConfigTree): ConfigTree {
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

/** Takes each path without an underscore as a flag too, and records what is read. */
class RecordingSettings extends ProductSettings {
  readonly read: Set<string> = new Set();

  constructor(tree: ConfigTree) {
    const flags = leavesOf(tree)
      .filter(([keys, value]) => value !== null && !isRecord(value) && !keys.join().includes('_'))
      .map(([keys, value]) => [keys.join('.'), String(value)] as const);
    // Loki's rings inherit other settings if there is nothing to join, and simulated nodes always join.
    super(tree, new Map([...flags, ['memberlist.join', 'simulated']]));
  }

  override find(place: Place): Found | undefined {
    const found = super.find(place);
    if (found !== undefined) this.read.add(found.origin.replace(/^-/, ''));
    return found;
  }
}
