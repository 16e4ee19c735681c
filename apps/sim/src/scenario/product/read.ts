import { ConfigError } from '@ml/config';
import { errorMessage, MlError } from '@ml/runtime';
import { isRecord } from '@ml/runtime/internal';
import { PRODUCT_NAMES, PRODUCTS } from '@ml/server/internal';
import { ringNamedBy } from '../../checks/quantities.ts';
import { settingsOf, textsOf } from '../../faults/verbs.ts';
import { componentNames } from '../../world/product/setup.ts';
import { overlaid } from '../../world/servers/config.ts';
import { groupsSelected } from '../check-names.ts';
import { type ConfigTree, leavesOf, withoutPlace } from '../config-tree.ts';
import { pathFrom } from '../node-files.ts';
import type { Problem } from '../problem.ts';
import type { NodeGroup, ScenarioText } from '../schema.ts';
import { type Blueprint, blueprintOf, patched, type Resolved, resolved } from './blueprint.ts';
import { parseProductFile, parseServerFile, readProductFile } from './config-file.ts';
import { nested, settingPath } from './settings.ts';
import { lifecycleKeysIn } from './unmodelled-keys.ts';

/** Blocks of ml-server that no product has. */
const SERVER_BLOCKS = /^(ring|cluster|dns|compat|health_check)\./;
const ADD_PRODUCT = `add "product" with one of ${PRODUCT_NAMES.join(', ')}`;

/** A block of settings in the scenario file, and the nodes that it reaches. */
interface Layer {
  readonly path: Problem['path'];
  readonly block: ConfigTree;
  /** Where the file below it is named. */
  readonly file?: Problem['path'] | undefined;
  readonly users: Resolved[];
}

/** Whether a scenario, checked or not, has any key that is about a product. */
export function namesProduct(scenario: object): boolean {
  const nodes: unknown = Reflect.get(scenario, 'nodes');
  return [scenario, ...(Array.isArray(nodes) ? nodes : [])]
    .filter(isRecord)
    .some(
      ({ product = 'ml-server', component, config_file: file }) =>
        product !== 'ml-server' || (component ?? file) !== undefined,
    );
}

/** Reads the configuration files of a scenario with products, and checks each configuration that a node can come to have. */
export class ProductReader {
  readonly problems: Problem[] = [];
  readonly warnings: Problem[] = [];
  /** With the content of each file below the `config` beside it. */
  readonly text: ScenarioText;
  readonly #source: string;
  /** The content of the product's files, by the place that names each. */
  readonly #files = new Map<string, ConfigTree>();

  /** @param source the path of the scenario. */
  constructor(given: ScenarioText, source: string) {
    this.#source = source;
    const product = given.product ?? soleProduct(given.nodes);
    this.text = {
      ...given,
      product,
      config: this.#load([], { ...given, product }),
      nodes: given.nodes.map((group, index) => ({
        ...group,
        config: this.#load(['nodes', index], { product, ...group }),
      })),
    };
    this.#checkKeys();
    if (this.problems.length === 0) this.#checkLayers(given);
  }

  #load(
    path: Problem['path'],
    { product = 'ml-server', config = {}, config_file: file }: Partial<NodeGroup>,
  ): ConfigTree {
    const inline = nested(config, product);
    if (file === undefined) return inline;
    const at = [...path, 'config_file'];
    try {
      const { text, hasWorkloads } = readProductFile(pathFrom(this.#source, file), product);
      if (hasWorkloads) {
        const message =
          'the flags and replicas in these manifests are not read here: ml-sim init turns them into a scenario';
        this.warnings.push({ path: at, message });
      }
      if (product === 'ml-server') {
        const { tree, dropped } = parseServerFile(text);
        if (dropped.length > 0) this.#warnUnused(at, dropped);
        return overlaid(tree, inline);
      }
      const { tree, unknown } = parseProductFile(text, product);
      if (unknown.length > 0) this.#warnUnused(at, unknown);
      this.#files.set(at.join(), tree);
      return overlaid(tree, inline);
    } catch (error) {
      if (!MlError.is(error)) throw error;
      this.#refuse(at, errorMessage(error));
      return inline;
    }
  }

  #checkKeys(): void {
    const { text } = this;
    if (text.mode === 'membership' && text.nodes.some((group) => blueprintOf(text, group).product))
      this.#refuse(['mode'], 'a product has a store and rings: remove this key');
    for (const [index, group] of text.nodes.entries()) {
      const { product = text.product ?? 'ml-server', component, gossip } = group;
      const names = product === 'ml-server' ? undefined : componentNames(PRODUCTS[product]);
      if (names && (gossip?.news_at_once ?? text.gossip.news_at_once))
        this.#refuse(['nodes', index], 'dskit has no gossip.news_at_once: remove it');
      if (component === undefined || names?.includes(component)) continue;
      const advice = names ? `write one of ${names.join(', ')}` : ADD_PRODUCT;
      const message = `${product} has no component ${JSON.stringify(component)}: ${advice}`;
      this.#refuse(['nodes', index, 'component'], message);
    }
    const components = [...new Set(text.nodes.map((group) => blueprintOf(text, group).component))];
    for (const [index, { scale }] of text.timeline.entries()) {
      const isClear =
        scale?.component === undefined
          ? components.length < 2 || text.product === undefined
          : components.includes(scale.component);
      if (scale === undefined || isClear) continue;
      const message = `say which group to scale: write "component" with one of ${components.filter(Boolean).join(', ')}`;
      this.#refuse(['timeline', index, 'scale'], message);
    }
  }

  #checkLayers(given: ScenarioText): void {
    const { text } = this;
    const common = layerOf([], given);
    const layers = [common];
    const groups = text.nodes.map((group, index) => {
      const own = layerOf(['nodes', index], given.nodes[index] ?? {});
      const blueprint = blueprintOf(text, group);
      layers.push(own);
      this.#resolve(blueprint, [own, common]);
      return { group, blueprint };
    });
    if (this.problems.length > 0) return;
    for (const { nodes, ...change } of changesOf(given)) {
      const layer = { ...change, users: [] };
      const selected = groupsSelected(text, nodes);
      layers.push(layer);
      for (const { group, blueprint } of groups) {
        if (selected.has(group)) this.#resolve(patched(blueprint, layer.block), [layer]);
      }
    }
    if (this.problems.length > 0) return;
    this.#checkRingNames(common.users);
    // The others take only its `memberlist` block.
    const isOwner = ({ product }: Resolved): boolean =>
      (product?.title.toLowerCase() ?? 'ml-server') === (text.product ?? 'ml-server');
    const sharing = common.users.map((user) =>
      isOwner(user)
        ? user
        : {
            ...user,
            uses: (keys: readonly string[]) =>
              settingPath(keys, text.product).startsWith('memberlist.') && user.uses(keys),
          },
    );
    for (const layer of layers.with(0, { ...common, users: sharing })) {
      this.#checkUse(layer);
      this.#checkFile(layer);
    }
  }

  /** Most of a product's file has nothing to do with gossip, so only what could change an answer gets a warning. */
  #checkFile({ file, users }: Layer): void {
    const tree = this.#files.get(file?.join() ?? '');
    if (file === undefined || tree === undefined) return;
    const components = users.flatMap(({ product }) => product?.components ?? []);
    const names = lifecycleKeysIn(tree, components)
      .filter((keys) => !users.some(({ uses }) => uses(keys)))
      .map((keys) => keys.join('.'));
    if (names.length === 0) return;
    const message = `not modelled, although they can change joining, readiness or forgetting: ${names.join(', ')}`;
    this.warnings.push({ path: file, message });
  }

  /** @param layers those that make up the blueprint, the topmost first. */
  #resolve(blueprint: Blueprint, layers: readonly Layer[]): void {
    try {
      const user = resolved(blueprint, this.text.nodes);
      for (const { users } of layers) users.push(user);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      for (const { message, yamlPath } of error.faults) {
        const text = withoutPlace(message).replace(': add -config.expand-env', '');
        const hint = text.includes('"$') ? '; set the value of this variable under "config"' : '';
        this.#refuse(
          placeOf(yamlPath ?? text.replace(/^-| .*/g, ''), layers, blueprint),
          text + hint,
        );
      }
    }
  }

  #checkUse({ path, block, users }: Layer): void {
    const unused = leavesOf(block).filter(
      ([keys, value]) => !isRecord(value) && !users.some(({ uses }) => uses(keys)),
    );
    const [ours] =
      unused.find(([keys]) => SERVER_BLOCKS.test(settingPath(keys, this.text.product))) ?? [];
    if (ours !== undefined) {
      const message = `this is an option of ml-server: write the product's own key or flag, or move it to a group with "product: ml-server"`;
      this.#refuse([...path, ...ours], message);
    } else if (unused[0] !== undefined) {
      this.#warnUnused(
        path,
        unused.map(([keys]) => keys.join('.')),
      );
    }
  }

  #checkRingNames(users: readonly Resolved[]): void {
    const names = new Set(
      users.flatMap(({ product }) => product?.memberships ?? []).map(({ ring }) => ring.name),
    );
    for (const [index, assertion] of this.text.assert.entries()) {
      const name = ringNamedBy(assertion);
      if (name === undefined || names.has(name)) continue;
      const message = `no node registers in a ring ${JSON.stringify(name)}: write one of ${[...names].join(', ')}`;
      this.#refuse(['assert', index], message);
    }
  }

  #warnUnused(path: Problem['path'], names: readonly string[]): void {
    this.warnings.push({ path, message: `no simulated node uses ${names.join(', ')}` });
  }

  #refuse(path: Problem['path'], message: string): void {
    const isSame = (other: Problem): boolean =>
      other.message === message && other.path.join() === path.join();
    if (!this.problems.some(isSame)) this.problems.push({ path, message });
  }
}

/** The product of all groups, if each names the same. An observer need not name it. */
function soleProduct(groups: readonly NodeGroup[]): ScenarioText['product'] {
  const products = groups
    .filter(({ product, component }) => product !== undefined || component !== 'observer')
    .map(({ product }) => product);
  return new Set(products).size === 1 ? products[0] : undefined;
}

function layerOf(
  owner: Problem['path'],
  { config = {}, config_file: file }: Partial<NodeGroup>,
): Layer {
  const at = file === undefined ? undefined : [...owner, 'config_file'];
  return { path: [...owner, 'config'], block: config, file: at, users: [] };
}

/** Where a setting is written: in the topmost layer that has it, or else in a file. */
function placeOf(
  setting: string,
  layers: readonly Layer[],
  { product }: Blueprint,
): Problem['path'] {
  for (const { path, block } of layers) {
    const [keys] =
      leavesOf(block).find(([keys]) =>
        `${settingPath(keys, product)}.`.startsWith(`${setting}.`),
      ) ?? [];
    if (keys !== undefined) return [...path, ...keys];
  }
  return layers.find(({ file }) => file)?.file ?? layers[0]?.path.slice(0, -1) ?? [];
}

/** The settings that the timeline changes, with the selectors of their nodes. */
function changesOf({
  timeline,
}: ScenarioText): readonly (Omit<Layer, 'users'> & { readonly nodes: readonly string[] })[] {
  return timeline.flatMap((entry, index) => {
    const { path = [], block } = settingsOf(entry) ?? {};
    const texts = textsOf(entry);
    const nodes = texts.length > 0 ? texts : ['all'];
    return block === undefined ? [] : [{ path: ['timeline', index, ...path], block, nodes }];
  });
}
