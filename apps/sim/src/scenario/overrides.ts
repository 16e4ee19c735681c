import { errorMessage } from '@ml/runtime';
import { isRecord } from '@ml/runtime/internal';
import { parse } from 'yaml';
import { SimUsageError } from '../errors.ts';
import { overlaid } from '../world/servers/config.ts';
import { allowedKeys } from './allowed-keys.ts';
import { CONFIG_BLOCKS, type ConfigTree, leavesOf, valueAt, withValue } from './config-tree.ts';
import { yamlPathOf } from './option-names.ts';
import { namesProduct } from './product/read.ts';
import { scenarioSchema } from './schema.ts';

/** Changes to a scenario from the command line. */
export interface ScenarioOverrides {
  readonly seed?: number | undefined;
  /** The number of nodes. If the scenario has groups, that of the first group. */
  readonly nodes?: number | undefined;
  /**
   * Strings `path=value`, for options of ml-server (`memberlist.gossip_interval=500ms`) and keys of the scenario
   * (`network.loss=1%`). They also replace what a group of nodes sets.
   */
  readonly set?: readonly string[] | undefined;
}

/** The content of a scenario file with the overrides. @throws {SimUsageError} */
export function overridden(
  given: ConfigTree,
  { seed, nodes, set = [] }: ScenarioOverrides,
): ConfigTree {
  let tree = given;
  const hasProduct = namesProduct(given) || set.some((text) => /^product=(?!ml-server)/.test(text));
  for (const { path, value } of set.map((text) => parseSetting(text, hasProduct))) {
    tree = withValue(tree, path, value);
    const { nodes: groups } = tree;
    if (!Array.isArray(groups) || (path[0] !== 'config' && path[0] !== 'gossip')) continue;
    const settings = withValue({}, path, value);
    const { product } = tree;
    // The group's file, or a dotted key, may hold the setting too.
    const takesIt = (group: unknown): group is ConfigTree =>
      hasProduct &&
      path[0] === 'config' &&
      isRecord(group) &&
      (group['config'] ?? group['config_file']) !== undefined &&
      (yamlPathOf(path[1] ?? '')?.startsWith('memberlist.') ||
        group['product'] === undefined ||
        group['product'] === (product ?? group['product']));
    tree = {
      ...tree,
      nodes: groups.map((group) =>
        takesIt(group) ? overlaid(group, settings) : replacedIn(group, settings),
      ),
    };
  }
  if (seed !== undefined) tree = { ...tree, seed };
  return nodes === undefined ? tree : { ...tree, nodes: withCount(tree['nodes'], nodes) };
}

/** Reads `path=value`. The path of the result starts at the top of the scenario. @throws {SimUsageError} */
export function parseSetting(
  text: string,
  hasProduct: boolean,
): {
  readonly path: readonly string[];
  readonly value: unknown;
} {
  const [, name = '', value = ''] = /^([^=\s]+)=(.*)$/s.exec(text) ?? [];
  if (name === '') {
    throw new SimUsageError(
      `--set takes path=value, as in memberlist.gossip_interval=500ms, not ${JSON.stringify(text)}`,
    );
  }
  const path = hasProduct ? pathWithProduct(name) : pathOf(name);
  try {
    return { path, value: parse(value) };
  } catch (cause) {
    throw new SimUsageError(`the value of ${name} is not YAML: ${errorMessage(cause)}`, { cause });
  }
}

function pathOf(name: string): readonly string[] {
  const keys = (yamlPathOf(name.replace(/^config\./, '')) ?? name).split('.');
  return CONFIG_BLOCKS.includes(keys[0] ?? '') ? ['config', ...keys] : keys;
}

/** A product has too many settings to list, so every dotted path or flag outside the scenario's keys counts as one. */
export function pathWithProduct(name: string): readonly string[] {
  const setting = name.replace(/^config\./, '');
  const keys = setting.split('.');
  const isOfScenario = allowedKeys(scenarioSchema, []).includes(keys[0] ?? '');
  // As one dotted key it comes last in its block, and so replaces other spellings.
  return isOfScenario || !/[.-]/.test(name) ? keys : ['config', setting];
}

function replacedIn(group: unknown, settings: ConfigTree): unknown {
  if (!isRecord(group)) return group;
  // Only the first level of `gossip` is merged, so a group's `lifeguard` hides all of the scenario's.
  return leavesOf(settings)
    .filter(
      ([path]) => valueAt(group, path[0] === 'gossip' ? path.slice(0, 2) : path) !== undefined,
    )
    .reduce<ConfigTree>((tree, [path, value]) => withValue(tree, path, value), group);
}

function withCount(nodes: unknown, count: number): unknown {
  if (!Array.isArray(nodes)) return count;
  const groups: readonly unknown[] = nodes;
  const [first, ...rest] = groups;
  return [isRecord(first) ? { ...first, count } : first, ...rest];
}
