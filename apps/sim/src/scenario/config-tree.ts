import { loadConfig } from '@ml/config';
import { defaultsOf } from '@ml/config/internal';
import { isRecord } from '@ml/runtime/internal';
import { withDefaults } from '@ml/server/internal';
import { idleClassicFlags } from '@ml/server/internal/flags';
import { overlaid, type SimConfig, simSection } from '../world/servers/config.ts';

/** A configuration as YAML has it, not checked yet. */
export type ConfigTree = Readonly<Record<string, unknown>>;

/** The top-level blocks of the configuration. */
export const CONFIG_BLOCKS: readonly string[] = Object.values(simSection).flatMap((entry) =>
  entry.kind === 'mount' && typeof entry.yaml === 'string' ? [entry.yaml] : [],
);

const LIFECYCLER = ['ring', 'lifecycler'];
const CLASSIC_SETTINGS = idleClassicFlags(defaultsOf(simSection).ring, () => true).map(pathOf);

/** The configuration that the trees give, later ones laid over earlier ones. @throws {ConfigError} */
export function configOf(...trees: readonly ConfigTree[]): SimConfig {
  const tree = withLifecycler(trees.reduce(overlaid, {}));
  const config = loadConfig(simSection, { yaml: JSON.stringify(tree) });
  const isSet = (flag: string): boolean => valueAt(tree, pathOf(flag)) !== undefined;
  return withDefaults(config, isSet);
}

/** Whether a path such as `ring.final_sleep` is that of a setting which only the classic lifecycler has. */
export function isClassicSetting(path: readonly string[]): boolean {
  return CLASSIC_SETTINGS.some((own) => own.join() === path.join());
}

/**
 * Stored scenarios have settings of the classic lifecycler without naming it, as it was the default. They keep that
 * lifecycler. Beside another one, such a setting never had an effect.
 */
function withLifecycler(tree: ConfigTree): ConfigTree {
  const given = CLASSIC_SETTINGS.filter((path) => valueAt(tree, path) !== undefined);
  const named = valueAt(tree, LIFECYCLER);
  if (given.length === 0 || named === 'classic') return tree;
  if (named === undefined) return withValue(tree, LIFECYCLER, 'classic');
  return given.reduce((rest, path) => withValue(rest, path, undefined), tree);
}

function pathOf(flag: string): readonly string[] {
  return flag.replaceAll('-', '_').split('.');
}

/** An error of {@link configOf} without its line, which is that of a merged text that the user does not know. */
export function withoutPlace(message: string): string {
  return message.replace(/^line \d+, column \d+: /, '');
}

/** A tree with a value at a path of keys. */
export function withValue(tree: ConfigTree, path: readonly string[], value: unknown): ConfigTree {
  const [key, ...rest] = path;
  if (key === undefined) return tree;
  const below = tree[key];
  const next = rest.length === 0 ? value : withValue(isRecord(below) ? below : {}, rest, value);
  return { ...tree, [key]: next };
}

/** The value at a path of keys and indexes; undefined if there is none. */
export function valueAt(tree: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce((below, key) => Reflect.get(Object(below), key), tree);
}

/** Deeper than any option. A YAML alias can make a block contain itself. */
const MAX_DEPTH = 5;

/** Each value of a tree with its path. Lists and empty blocks are values. */
export function leavesOf(
  tree: ConfigTree,
  above: readonly string[] = [],
): readonly (readonly [path: readonly string[], value: unknown])[] {
  return Object.entries(tree).flatMap(([key, value]) => {
    const path = [...above, key];
    const isBlock = isRecord(value) && !Array.isArray(value) && Object.keys(value).length > 0;
    return isBlock && path.length < MAX_DEPTH ? leavesOf(value, path) : [[path, value] as const];
  });
}

/** The `memberlist` block of a configuration. */
export function memberlistBlock({ memberlist }: ConfigTree): ConfigTree {
  return isRecord(memberlist) ? memberlist : {};
}
