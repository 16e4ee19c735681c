import { isRecord } from '@ml/runtime/internal';
import {
  type Found,
  lifecycleOf,
  METASTORE_MIN_READY,
  type Place,
  PRODUCTS,
  type ProductName,
  ProductSettings,
  productOf,
} from '@ml/server/internal';
import { overlaid } from '../../world/servers/config.ts';
import { type ConfigTree, leavesOf, withValue } from '../config-tree.ts';
import { yamlPathOf } from '../option-names.ts';

/** Undefined means ml-server too. */
type Software = ProductName | 'ml-server' | undefined;

const yamlPathsByFlag = new Map<ProductName, ReadonlyMap<string, string>>();

/** Turns dotted keys into blocks and flags into YAML keys, so that a later setting replaces an earlier one in any spelling. */
export function nested(block: ConfigTree, software: Software): ConfigTree {
  return leavesOf(block).reduce<ConfigTree>(
    (tree, [keys, value]) =>
      overlaid(tree, withValue({}, settingPath(keys, software).split('.'), value)),
    {},
  );
}

/** The dotted path that {@link nested} gives a setting. */
export function settingPath(keys: readonly string[], software: Software): string {
  const name = keys.join('.').replace(/^--?/, '');
  const ours = yamlPathOf(name) ?? name;
  if (software === undefined || software === 'ml-server' || ours.startsWith('memberlist.'))
    return ours;
  return flagsOf(software).get(name) ?? name;
}

/** The flags that a product's table asks for by default. */
function flagsOf(product: ProductName): ReadonlyMap<string, string> {
  const known = yamlPathsByFlag.get(product);
  if (known !== undefined) return known;
  const settings = new RecordingSettings({});
  for (const { facts } of productOf(PRODUCTS[product], [settings]).rings)
    lifecycleOf(facts, settings);
  settings.find(METASTORE_MIN_READY);
  yamlPathsByFlag.set(product, settings.asked);
  return settings.asked;
}

/** Records what is read. A path without an underscore counts as a flag too, for those that only some architectures ask for. */
export class RecordingSettings extends ProductSettings {
  /** The paths that had a value. */
  readonly read: Set<string> = new Set();
  /** The YAML path of each flag that was asked for. */
  readonly asked: Map<string, string> = new Map();

  constructor(tree: ConfigTree) {
    const flags = leavesOf(tree)
      .filter(([keys, value]) => value !== null && !isRecord(value) && !keys.join().includes('_'))
      .map(([keys, value]) => [keys.join('.'), String(value)] as const);
    // Loki's rings inherit other settings if there is nothing to join, and simulated nodes always join.
    super(tree, new Map([...flags, ['memberlist.join', 'simulated']]));
  }

  override find(place: Place): Found | undefined {
    const found = super.find(place);
    if (place.flag !== undefined) this.asked.set(place.flag, place.yaml);
    if (found !== undefined) this.read.add(found.origin.replace(/^-/, ''));
    return found;
  }
}
