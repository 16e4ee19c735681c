import { errorMessage, isRecord } from '@ml/runtime';
import { parse } from 'yaml';
import { SimUsageError } from '../errors.ts';
import { CONFIG_BLOCKS, type ConfigTree, leavesOf, valueAt, withValue } from './config-tree.ts';
import { yamlPathOf } from './option-names.ts';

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
  for (const { path, value } of set.map(parseSetting)) {
    tree = withValue(tree, path, value);
    const { nodes: groups } = tree;
    if (!Array.isArray(groups) || (path[0] !== 'config' && path[0] !== 'gossip')) continue;
    tree = { ...tree, nodes: groups.map((group) => replacedIn(group, withValue({}, path, value))) };
  }
  if (seed !== undefined) tree = { ...tree, seed };
  return nodes === undefined ? tree : { ...tree, nodes: withCount(tree['nodes'], nodes) };
}

/** Reads `path=value`. The path of the result starts at the top of the scenario. @throws {SimUsageError} */
export function parseSetting(text: string): {
  readonly path: readonly string[];
  readonly value: unknown;
} {
  const [, name = '', value = ''] = /^([^=\s]+)=(.*)$/s.exec(text) ?? [];
  if (name === '') {
    throw new SimUsageError(
      `--set takes path=value, as in memberlist.gossip_interval=500ms, not ${JSON.stringify(text)}`,
    );
  }
  const keys = (yamlPathOf(name.replace(/^config\./, '')) ?? name).split('.');
  const path = CONFIG_BLOCKS.includes(keys[0] ?? '') ? ['config', ...keys] : keys;
  try {
    return { path, value: parse(value) };
  } catch (cause) {
    throw new SimUsageError(`the value of ${name} is not YAML: ${errorMessage(cause)}`, { cause });
  }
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
