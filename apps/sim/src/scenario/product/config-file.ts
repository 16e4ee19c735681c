import { errorMessage, isRecord } from '@ml/runtime';
import { chartOf, parseYaml, productIn, readConfigFile } from '@ml/server/internal';
import { SimUsageError } from '../../errors.ts';
import { type ConfigTree, memberlistBlock } from '../config-tree.ts';
import { YAML_PATHS } from '../option-names.ts';

/** What an operator has at hand: the file, the answer of the product's route, or Kubernetes manifests. @throws {SimUsageError} */
export function readProductFile(path: string): string {
  try {
    return readConfigFile('product.config', path);
  } catch (error) {
    throw unreadable(error);
  }
}

/** ml-server's error about a file or URL, without the name of its flag. */
export function unreadable(cause: unknown): SimUsageError {
  const reason = errorMessage(cause).replace('cannot read -product.config', 'cannot read');
  return new SimUsageError(reason, { cause });
}

/**
 * Parses a product's configuration. A variable becomes `$NAME`, which is an error only in a setting that is used.
 * @returns `unknown`: the keys of `memberlist` that were dropped, as those of a newer dskit.
 * @throws {SimUsageError | ConfigError}
 */
export function parseProductFile(
  text: string,
  product: string,
): { readonly tree: ConfigTree; readonly unknown: readonly string[] } {
  if (chartOf(text) !== undefined) {
    throw new SimUsageError(
      'these are Helm values, which lack what the chart sets: give the running configuration of a distributor, or the output of helm template',
    );
  }
  const owner = productIn(text);
  if (owner !== undefined && owner.name !== product)
    throw new SimUsageError(`this is a configuration of ${owner.name}, not of ${product}`);
  const tree = parseYaml(text.replace(/\$\{(\w*)(?:[^{}\n]|\{[^}\n]*\})*\}/g, '$$$1')) ?? {};
  if (!isRecord(tree)) throw new SimUsageError('a configuration is a block of keys and values');
  const entries = Object.entries(memberlistBlock(tree));
  const isKnown = ([key]: readonly [string, unknown]): boolean =>
    YAML_PATHS.some((path) => `${path}.`.startsWith(`memberlist.${key}.`));
  return {
    tree: { ...tree, memberlist: Object.fromEntries(entries.filter(isKnown)) },
    unknown: entries.filter((entry) => !isKnown(entry)).map(([key]) => `memberlist.${key}`),
  };
}
