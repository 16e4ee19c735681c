import { errorMessage, MlError } from '@ml/runtime';
import { isRecord } from '@ml/runtime/internal';
import { isHelmValues, type ProductName, parseYaml, productIn, unwrap } from '@ml/server/internal';
import { SimUsageError } from '../../errors.ts';
import { type ConfigTree, memberlistBlock } from '../config-tree.ts';
import { YAML_PATHS } from '../option-names.ts';
import { withoutRealHost } from '../unsimulated.ts';
import { withoutHosts } from './blueprint.ts';
import { isManifests, workloadsIn } from './manifests.ts';
import { readProductText } from './node-product-text.ts';
import { configFileOf, productWorkloads } from './product-workloads.ts';

const MAX_CONFIG_LENGTH = 2 ** 20;

/** The configuration in what an operator has at hand: the file, the answer of the product's route, or a ConfigMap. @throws {SimUsageError} */
export function unwrapped(text: string): string {
  if (text.length > MAX_CONFIG_LENGTH)
    throw new SimUsageError('the configuration exceeds the limit of 1 MiB');
  try {
    return unwrap(text);
  } catch (cause) {
    if (!MlError.is(cause)) throw cause;
    const advice = ': add the Deployments and StatefulSets to them';
    throw new SimUsageError(cause.message.replace(/\. If the chart passes.*/, advice), { cause });
  }
}

/** The configuration that `config_file` names. `hasWorkloads`: it is part of manifests, whose flags it lacks. @throws {SimUsageError} */
export function readProductFile(
  path: string,
  product: ProductName | 'ml-server',
): { readonly text: string; readonly hasWorkloads: boolean } {
  const text = readProductText(path);
  const hasWorkloads = isManifests(text);
  try {
    return { text: unwrapped(text), hasWorkloads };
  } catch (error) {
    // Pyroscope's chart renders a file that no key identifies, so only its mounts show it.
    const found =
      product === 'ml-server' ? undefined : productWorkloads(workloadsIn(text), product);
    const [file, other] = new Set(found?.workloads.flatMap((one) => configFileOf(one)?.text ?? []));
    if (file === undefined || other !== undefined) throw error;
    return { text: file, hasWorkloads };
  }
}

/** ml-server's error about a file or URL, without the name of its flag. */
export function unreadable(cause: unknown): SimUsageError {
  const reason = errorMessage(cause).replace('cannot read -product.config', 'cannot read');
  return new SimUsageError(reason, { cause });
}

/** Helm values lack the settings and flags that their chart adds, so any answer from them could be wrong. @throws {SimUsageError} */
export function refuseHelmValues(text: string): void {
  if (!isHelmValues(text)) return;
  throw new SimUsageError(
    'these are Helm values, which lack what the chart sets. Run "helm template RELEASE CHART --values FILE > manifests.yaml" and give manifests.yaml, or give the running configuration of a distributor',
  );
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
  refuseHelmValues(text);
  const owner = productIn(text);
  if (owner !== undefined && owner.name !== product)
    throw new SimUsageError(`this is a configuration of ${owner.name}, not of ${product}`);
  const tree = treeIn(text);
  const entries = Object.entries(memberlistBlock(tree));
  const isKnown = ([key]: readonly [string, unknown]): boolean =>
    YAML_PATHS.some((path) => `${path}.`.startsWith(`memberlist.${key}.`));
  return {
    tree: { ...tree, memberlist: Object.fromEntries(entries.filter(isKnown)) },
    unknown: entries.filter((entry) => !isKnown(entry)).map(([key]) => `memberlist.${key}`),
  };
}

/**
 * Parses the file of an ml-server, without the names and addresses of real hosts.
 * @returns `dropped`: the other options that only a real host has.
 * @throws {SimUsageError | ConfigError}
 */
export function parseServerFile(text: string): ReturnType<typeof withoutRealHost> {
  const owner = productIn(text);
  if (owner !== undefined)
    throw new SimUsageError(
      `this is a configuration of ${owner.title}: add "product: ${owner.name}"`,
    );
  const tree = treeIn(text);
  const ring = Object.entries(isRecord(tree['ring']) ? tree['ring'] : {});
  return withoutRealHost({
    ...tree,
    memberlist: withoutHosts(memberlistBlock(tree)),
    ring: Object.fromEntries(ring.filter(([key]) => !key.startsWith('instance_'))),
  });
}

function treeIn(text: string): ConfigTree {
  const tree = parseYaml(text.replace(/\$\{(\w*)(?:[^{}\n]|\{[^}\n]*\})*\}/g, '$$$1')) ?? {};
  if (isRecord(tree) && !Array.isArray(tree)) return tree;
  throw new SimUsageError('a configuration is a block of keys and values');
}
