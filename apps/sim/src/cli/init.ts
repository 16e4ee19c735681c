import { ConfigError } from '@ml/config';
import {
  chartOf,
  fetchEach,
  isUrl,
  PRODUCT_NAMES,
  type ProductName,
  parseYaml,
  productIn,
} from '@ml/server/internal';
import { SimUsageError } from '../errors.ts';
import { withoutPlace } from '../scenario/config-tree.ts';
import { LIMITS } from '../scenario/limits.ts';
import { unreadable, unwrapped } from '../scenario/product/config-file.ts';
import { isWithoutConfig, workloadsIn } from '../scenario/product/manifests.ts';
import { readProductText } from '../scenario/product/node-product-text.ts';
import { productWorkloads } from '../scenario/product/product-workloads.ts';
import { readScenario } from '../scenario/scenario.ts';
import { withLines } from '../studies/init/config-lines.ts';
import { assumedDeployment, type Deployment } from '../studies/init/deployment.ts';
import { observedDeployment } from '../studies/init/observed.ts';
import {
  type Environment,
  type ProcessConfig,
  processConfig,
  unmodelledNote,
} from '../studies/init/process-config.ts';
import { renderedDeployment, unreadEnvNote } from '../studies/init/rendered.ts';
import { scenarioText } from '../studies/init/scenario-text.ts';
import type { Command, CommandContext } from './command.ts';
import { Flags, type FlagTable } from './flags.ts';
import { observerAt } from './node-advise-sources.ts';

const NOTHING_FOUND =
  'these Kubernetes objects hold no workload or configuration of a product: check the namespace and the selector';

const flagTable: FlagTable = {
  observer: {
    value: 'URL',
    help: 'An ml-server that observes the cluster. It knows the pods, zones and settings.',
  },
  'product-config': {
    value: 'FILE',
    help: "The output of helm template or kubectl get -o yaml, the product's configuration file, or the URL of a distributor.",
  },
  product: { value: 'NAME', help: `One of ${PRODUCT_NAMES.join(', ')}. Default: recognised.` },
  'expand-env': { help: 'Replace variables in the configuration, as -config.expand-env does.' },
  nodes: {
    value: 'N',
    help: 'Without --observer or manifests: the number of pods that take the data. Default 3.',
  },
};

/** `ml-sim init`: writes a scenario of a real cluster. */
export const initCommand: Command = {
  name: 'init',
  args: '',
  summary: 'Print a scenario of your Pyroscope, Mimir, Loki or Tempo',
  details: [
    'It has a rollout, a lost zone and a partition. Of the configuration it copies only gossip and ring settings, and no credential, address or label.',
  ],
  flags: flagTable,
  run: async (argv, context) => {
    const flags = new Flags('init', argv, flagTable);
    refuseIdle(flags);
    try {
      const deployment = await deploymentOf(flags, context);
      const yaml = scenarioText(deployment);
      readScenario('the scenario of this cluster', yaml);
      for (const line of deployment.warnings ?? []) context.stderr(`warning: ${line}\n`);
      context.stdout(yaml);
      return 0;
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
  },
};

function refuseIdle(flags: Flags): void {
  if (flags.positionals.length > 0)
    throw new SimUsageError(
      'init takes only flags, and prints the scenario: redirect it to a file',
    );
  if (flags.texts('observer').length > 0 && flags.texts('nodes').length > 0)
    throw new SimUsageError('--nodes has no effect with --observer, which counts the pods');
  if (flags.has('expand-env') && flags.text('product-config') === undefined)
    throw new SimUsageError('--expand-env needs --product-config');
}

async function deploymentOf(flags: Flags, context: CommandContext): Promise<Deployment> {
  const name = flags.text('product');
  const named = PRODUCT_NAMES.find((one) => one === name);
  if (name !== named)
    throw new SimUsageError(
      `--product takes one of ${PRODUCT_NAMES.join(', ')}, not ${JSON.stringify(name)}`,
    );
  const place = flags.text('product-config');
  const env = flags.has('expand-env') ? context.env : undefined;
  const observer = flags.text('observer');
  const count = flags.number('nodes', { least: 1, most: LIMITS.nodes.full });
  const text = place === undefined ? undefined : await textAt(place);
  const found = productWorkloads(workloadsIn(text ?? ''), named);
  let rendered: Deployment | undefined;
  try {
    rendered = found && renderedDeployment(found.product, found.workloads, env);
  } catch (cause) {
    // A missing source is the likely reason for an invalid value.
    for (const line of unreadEnvNote(found?.workloads ?? [])) context.stderr(`warning: ${line}\n`);
    throw cause;
  }
  const configured = text === undefined || rendered ? undefined : configIn(text, named, env);
  const known = rendered ?? configured;
  const warnings = [...(known?.warnings ?? [])];
  if (rendered && count !== undefined)
    throw new SimUsageError(
      '--nodes has no effect with manifests, which name the replicas: remove it',
    );
  if (found && !rendered)
    warnings.push(
      'No workload of the manifests takes the data, so only their configuration was read.',
    );
  if (observer !== undefined)
    return {
      ...(await observedDeployment(observerAt(observer), known ?? { product: named })),
      warnings,
    };
  if (rendered !== undefined) return { ...rendered, warnings };
  const product = known?.product ?? named;
  if (product === undefined)
    throw new SimUsageError('init takes --observer URL or --product-config FILE');
  if (configured === undefined) return assumedDeployment(product, {}, count, []);
  const { settings, config } = configured;
  const seeds = [...config.source.below({ yaml: 'memberlist.join_members' }).values()];
  return {
    ...withLines([config], () => assumedDeployment(product, settings, count, seeds)),
    warnings,
  };
}

/** A configuration without workloads. */
function configIn(
  input: string,
  named: ProductName | undefined,
  env: Environment | undefined,
): Omit<Deployment, 'pods' | 'notes'> & { readonly config: ProcessConfig } {
  const isEmpty = isWithoutConfig(input);
  if (isEmpty && named === undefined) throw new SimUsageError(NOTHING_FOUND);
  const text = unwrapped(input);
  const product = named ?? (chartOf(text) ?? productIn(text))?.name;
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
    : unmodelledNote(product, [config]);
  return { product, settings, config, warnings };
}

async function textAt(place: string): Promise<string> {
  const [text = ''] = isUrl(place) ? await fetchEach([{ url: place }]) : [readProductText(place)];
  if (typeof text !== 'string') throw unreadable(text);
  return text;
}
