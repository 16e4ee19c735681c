import { ConfigError } from '@ml/config';
import {
  chartOf,
  expandAs,
  fetchEach,
  gossipSettingsOf,
  isUrl,
  PRODUCT_NAMES,
  PRODUCTS,
  type ProductName,
  ProductSettings,
  productIn,
  productOf,
} from '@ml/server/internal';
import { SimUsageError } from '../errors.ts';
import { withoutPlace } from '../scenario/config-tree.ts';
import { LIMITS } from '../scenario/limits.ts';
import { parseProductFile, readProductFile, unreadable } from '../scenario/product/config-file.ts';
import { readScenario } from '../scenario/scenario.ts';
import {
  assumedDeployment,
  type Deployment,
  type FlatSettings,
} from '../studies/init/deployment.ts';
import { observedDeployment } from '../studies/init/observed.ts';
import { scenarioText } from '../studies/init/scenario-text.ts';
import type { Command, CommandContext } from './command.ts';
import { Flags, type FlagTable } from './flags.ts';
import { observerAt } from './node-advise-sources.ts';

const flagTable: FlagTable = {
  observer: {
    value: 'URL',
    help: 'An ml-server that observes the cluster. It knows the pods, zones and settings.',
  },
  'product-config': {
    value: 'FILE',
    help: "The product's configuration: a file, Kubernetes manifests, or the URL of a distributor.",
  },
  product: { value: 'NAME', help: `One of ${PRODUCT_NAMES.join(', ')}. Default: recognised.` },
  'expand-env': { help: 'Replace variables in the configuration, as -config.expand-env does.' },
  nodes: {
    value: 'N',
    help: 'Without --observer: the number of pods that take the data. Default 3.',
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
      const yaml = scenarioText(await deploymentOf(flags, context));
      readScenario('the scenario of this cluster', yaml);
      context.stdout(yaml);
      return 0;
    } catch (cause) {
      if (!(cause instanceof ConfigError)) throw cause;
      const hint = cause.message.includes('"$') ? '. Set that variable, and add --expand-env' : '';
      const messages = cause.faults.map(({ message, flag }) =>
        flag ? withoutPlace(message) : message,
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
  const config = place === undefined ? undefined : await configAt(place, named, env);
  const observer = flags.text('observer');
  if (observer !== undefined)
    return await observedDeployment(observerAt(observer), config ?? { product: named });
  const product = config?.product ?? named;
  if (product === undefined)
    throw new SimUsageError('init takes --observer URL or --product-config FILE');
  const count = flags.number('nodes', { least: 1, most: LIMITS.nodes.full });
  return assumedDeployment(product, config?.settings ?? {}, count);
}

/** An operator's shell lacks the variables of the pods. Expanded to nothing, a setting would silently get its default. */
function placeholders(text: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [...text.matchAll(/\$\{(\w+)\}/g)].map(([, name]) => [name, `$${name}`]),
  );
}

async function configAt(
  place: string,
  named: ProductName | undefined,
  env: CommandContext['env'] | undefined,
): Promise<{ readonly product: ProductName; readonly settings: FlatSettings }> {
  const [text = ''] = isUrl(place) ? await fetchEach([{ url: place }]) : [readProductFile(place)];
  if (typeof text !== 'string') throw unreadable(text);
  const product = named ?? (chartOf(text) ?? productIn(text))?.name;
  if (product === undefined) {
    throw new SimUsageError(
      `--product-config is not valid YAML, or has no key that identifies its product: add --product with one of ${PRODUCT_NAMES.join(', ')}`,
    );
  }
  const { tree } = parseProductFile(
    env ? expandAs(product, text, { ...placeholders(text), ...env }) : text,
    product,
  );
  const settings = gossipSettingsOf(productOf(PRODUCTS[product], [new ProductSettings(tree)]));
  return { product, settings: { ...settings, target: String(tree['target']) } };
}
