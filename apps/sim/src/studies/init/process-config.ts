import { ConfigError } from '@ml/config';
import {
  expandAs,
  gossipSettingsOf,
  PRODUCTS,
  type ProductName,
  ProductSettings,
  productOf,
} from '@ml/server/internal';
import { type ConfigTree, configOf, memberlistBlock } from '../../scenario/config-tree.ts';
import { yamlPathOf } from '../../scenario/option-names.ts';
import { parseProductFile } from '../../scenario/product/config-file.ts';
import { nested, settingPath } from '../../scenario/product/settings.ts';
import { lifecycleKeysIn } from '../../scenario/product/unmodelled-keys.ts';
import { componentNames, componentsOf, SINGLE_BINARY } from '../../world/product/setup.ts';
import { overlaid } from '../../world/servers/config.ts';
import { type Origins, withLines } from './config-lines.ts';
import { type FlatSettings, treeOf } from './deployment.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** The configuration of one process: its file with its flags. */
export interface ProcessConfig extends Origins {
  /** With the keys of a newer dskit, which the simulation lacks. */
  readonly tree: ConfigTree;
  /** As it is written. */
  readonly target: string | undefined;
  readonly source: ProductSettings;
  readonly settings: FlatSettings;
}

/** @param env undefined if variables are not expanded. @throws {ConfigError | SimUsageError} */
export function processConfig(
  product: ProductName,
  origins: Origins,
  env: Environment | undefined,
): ProcessConfig {
  return withLines([origins], () => {
    const text = origins.file?.text ?? '';
    const flags = new Map([...origins.flags].map(([name, flag]) => [name, flag.text]));
    const parsed = parseProductFile(
      env ? expandAs(product, text, { ...placeholders(text), ...env }) : text,
      product,
    );
    // The product's table reads these two from YAML alone.
    const folded = [...flags].filter(
      ([name]) => name === 'target' || (name.startsWith('memberlist.') && yamlPathOf(name)),
    );
    const tree = overlaid(parsed.tree, nested(Object.fromEntries(folded), product));
    const source = new ProductSettings(tree, flags);
    const settings = gossipSettingsOf(productOf(PRODUCTS[product], [source]));
    configOf({ memberlist: memberlistBlock(treeOf(product, settings)) });
    const target = tree['target'] ? String(tree['target']) : undefined;
    if (target !== undefined) checkTarget(target);
    const newer = Object.fromEntries(parsed.unknown.map((path) => [path, true]));
    return {
      ...origins,
      tree: { ...tree, ...newer },
      source,
      settings,
      target,
    };
  });
}

/** The products have more targets than the simulation knows, so only the spelling is checked. @throws {ConfigError} */
function checkTarget(target: string): void {
  if (target.includes('$') || /^[a-z\d, -]+$/.test(target)) return;
  const message = `${JSON.stringify(target)} is no target; write all, or the names of components in lower case`;
  throw new ConfigError([{ source: 'check', yamlPath: 'target', message }]);
}

/** The component that stands for a `-target`; undefined if the simulation has none. */
export function componentOf(
  product: ProductName,
  target: string = SINGLE_BINARY,
): string | undefined {
  const targets = target
    .replace('scalable-single-binary', SINGLE_BINARY)
    .split(',')
    .map((one) => one.trim());
  return componentNames(PRODUCTS[product]).find((name) => targets.includes(name));
}

/** A note on the settings that matter and that the scenario lacks, if there are any. */
export function unmodelledNote(
  product: ProductName,
  configs: readonly ProcessConfig[],
): readonly string[] {
  const facts = PRODUCTS[product];
  const names = configs.flatMap(({ tree, flags, settings, source, target }) => {
    const component = componentOf(product, target);
    const components =
      component === undefined || target === undefined
        ? componentNames(facts)
        : componentsOf(facts, component, source);
    const all = {
      ...tree,
      ...Object.fromEntries([...flags].map(([name, { text }]) => [name, text])),
    };
    return lifecycleKeysIn(all, components)
      .filter((keys) => !(settingPath(keys, product) in settings))
      .map((keys) => keys.join('.').replace(/[^\w.-]/g, '?'));
  });
  return names.length === 0
    ? []
    : [
        `Not modelled, although they can change joining, readiness or forgetting: ${[...new Set(names)].join(', ')}.`,
      ];
}

/** An operator's shell lacks the variables of the pods. Expanded to nothing, a setting would silently get its default. */
function placeholders(text: string): Environment {
  return Object.fromEntries(
    [...text.matchAll(/\$\{(\w+)\}/g)].map(([, name]) => [name, `$${name}`]),
  );
}
