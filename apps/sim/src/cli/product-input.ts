// What `init` and `advise` read from `--product-config`.
import { ConfigError } from '@ml/config';
import {
  fetchEach,
  isUrl,
  PRODUCT_NAMES,
  type ProductName,
  parseYaml,
  productIn,
} from '@ml/server/internal';
import { SimUsageError } from '../errors.ts';
import { withoutPlace } from '../scenario/config-tree.ts';
import { refuseHelmValues, unreadable, unwrapped } from '../scenario/product/config-file.ts';
import { isWithoutConfig, workloadsIn } from '../scenario/product/manifests.ts';
import { readProductText } from '../scenario/product/node-product-text.ts';
import { productWorkloads } from '../scenario/product/product-workloads.ts';
import type { Deployment } from '../studies/init/deployment.ts';
import {
  componentOf,
  type Environment,
  type ProcessConfig,
  processConfig,
  unmodelledNote,
} from '../studies/init/process-config.ts';
import { renderedDeployment, unreadEnvNote } from '../studies/init/rendered.ts';
import type { CommandContext } from './command.ts';
import type { Flags, FlagTable } from './flags.ts';

const NOTHING_FOUND =
  'these Kubernetes objects hold no workload or configuration of a product: check the namespace and the selector';
const NO_SETTINGS =
  '--product-config holds no settings. If it is the output of helm template, check that the command succeeded. For the defaults, give only --product';

export const productFlags: FlagTable = {
  'product-config': {
    value: 'FILE',
    help: "The output of helm template or kubectl get -o yaml, the product's configuration file, or the URL of a distributor.",
  },
  product: { value: 'NAME', help: `One of ${PRODUCT_NAMES.join(', ')}. Default: recognised.` },
  'expand-env': { help: 'Replace variables in the configuration, as -config.expand-env does.' },
};

type Configured = Omit<Deployment, 'pods' | 'notes'> & { readonly config: ProcessConfig };

/** What {@link productFlags} say. At most one of `rendered` and `configured` is set. */
export interface ProductInput {
  readonly named: ProductName | undefined;
  /** From manifests in which some workload takes the data. */
  readonly rendered: Deployment | undefined;
  /** From a configuration, which does not say how many pods run. */
  readonly configured: Configured | undefined;
  /** The flags that any workload of the manifests has, without their dashes. */
  readonly workloadFlags: ReadonlySet<string>;
  readonly warnings: readonly string[];
}

/** @throws {SimUsageError | ConfigError} */
export async function productInput(
  flags: Flags,
  context: Pick<CommandContext, 'env' | 'stderr'>,
): Promise<ProductInput> {
  const name = flags.text('product');
  const named = PRODUCT_NAMES.find((one) => one === name);
  if (name !== named)
    throw new SimUsageError(
      `--product takes one of ${PRODUCT_NAMES.join(', ')}, not ${JSON.stringify(name)}`,
    );
  const place = flags.text('product-config');
  if (flags.has('expand-env') && place === undefined)
    throw new SimUsageError('--expand-env needs --product-config');
  const env = flags.has('expand-env') ? context.env : undefined;
  const text = place === undefined ? undefined : await textAt(place);
  const found = productWorkloads(workloadsIn(text ?? ''), named);
  const workloads = found?.workloads ?? [];
  let rendered: Deployment | undefined;
  try {
    rendered = found && renderedDeployment(found.product, workloads, env);
  } catch (cause) {
    // A missing source is the likely reason for an invalid value.
    for (const line of unreadEnvNote(workloads)) context.stderr(`warning: ${line}\n`);
    throw cause;
  }
  const configured = text === undefined || rendered ? undefined : configIn(text, named, env);
  const warnings = [...((rendered ?? configured)?.warnings ?? [])];
  if (found && !rendered)
    warnings.push(
      'No workload of the manifests takes the data, so only their configuration was read.',
    );
  const workloadFlags = new Set(workloads.flatMap((workload) => [...workload.flags.keys()]));
  return { named, rendered, configured, workloadFlags, warnings };
}

/** Runs `read`, and words its errors about a product's settings for the flags of `ml-sim`. @throws {SimUsageError} */
export async function withUsageErrors<T>(read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (cause) {
    if (!(cause instanceof ConfigError)) throw cause;
    const hint = cause.message.includes('"$') ? '. Set that variable, and add --expand-env' : '';
    const messages = cause.faults.map(({ message, flag }) =>
      (flag ? withoutPlace(message) : message).replace(
        /\. To replace variables, add -config.expand-env/,
        '. To replace variables, add --expand-env',
      ),
    );
    throw new SimUsageError(messages.join('\n') + hint, { cause });
  }
}

/** A configuration without workloads. */
function configIn(
  input: string,
  named: ProductName | undefined,
  env: Environment | undefined,
): Configured {
  if (input.replace(/^(?:[ \t]*#.*|---|Error: .*)/gm, '').trim() === '')
    throw new SimUsageError(NO_SETTINGS);
  const isEmpty = isWithoutConfig(input);
  if (isEmpty && named === undefined) throw new SimUsageError(NOTHING_FOUND);
  const text = unwrapped(input);
  refuseHelmValues(text);
  const product = named ?? productIn(text)?.name;
  if (product === undefined) {
    // A mistake of syntax can hide the keys.
    parseYaml(text.replace(/\$\{.*\}/g, 'x'));
    throw new SimUsageError(
      `--product-config has no key that identifies its product: add --product with one of ${PRODUCT_NAMES.join(', ')}`,
    );
  }
  const isLiteral = input.startsWith(text.trimEnd());
  const file = { name: 'the configuration', text, line: 0, isLiteral };
  const config = processConfig(product, { file, flags: new Map() }, env);
  const settings = { ...config.settings, target: config.target ?? '' };
  const warnings = isEmpty
    ? [`The defaults are assumed, because ${NOTHING_FOUND}.`]
    : [...unmodelledNote(product, [config])];
  if (componentOf(product, config.target) === undefined)
    warnings.push(
      `The simulation does not know the target ${JSON.stringify(config.target)}, so microservices are assumed. For a single binary, write all.`,
    );
  return { product, settings, config, warnings };
}

async function textAt(place: string): Promise<string> {
  const [text = ''] = isUrl(place) ? await fetchEach([{ url: place }]) : [readProductText(place)];
  if (typeof text !== 'string') throw unreadable(text);
  return text;
}
