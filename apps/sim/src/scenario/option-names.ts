// An option of ml-server has a YAML path and a flag. Scenarios, --set and --vary take both.
import { describeOptions } from '@ml/config/internal';
import { overlaid, simSection } from '../world/servers/config.ts';
import { type ConfigTree, leavesOf, withValue } from './config-tree.ts';

const OPTIONS = describeOptions(simSection);
const BY_FLAG = new Map(OPTIONS.map(({ flag, yamlPath }) => [flag, yamlPath]));

/** Such as `memberlist.pull_push_interval`. */
export const YAML_PATHS: readonly string[] = OPTIONS.flatMap(({ yamlPath }) => yamlPath ?? []);

/** Undefined if no option has that name. A flag can have its dashes, and can lack `memberlist.`, as in the tuning guide. */
export function yamlPathOf(name: string): string | undefined {
  const bare = name.replace(/^--?/, '');
  if (YAML_PATHS.includes(bare)) return bare;
  return BY_FLAG.get(bare) ?? BY_FLAG.get(`memberlist.${bare}`);
}

/** A block of options with YAML's names only; the block itself if it has no others. `onTwice` gets an option that it sets twice. */
export function withYamlNames(block: ConfigTree, onTwice: (path: string) => void): ConfigTree {
  const seen = new Set<string>();
  let renamed: ConfigTree = {};
  let hasFlags = false;
  for (const [keys, value] of leavesOf(block)) {
    const path = yamlPathOf(keys.join('.'))?.split('.') ?? keys;
    hasFlags ||= path.some((key, at) => key !== keys[at]);
    if (seen.has(path.join('.'))) onTwice(path.join('.'));
    seen.add(path.join('.'));
    // An empty block must not replace what a flag has put there.
    renamed = overlaid(withValue({}, path, value), renamed);
  }
  return hasFlags ? renamed : block;
}
