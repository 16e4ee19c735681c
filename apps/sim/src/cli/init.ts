import { SimUsageError } from '../errors.ts';
import { LIMITS } from '../scenario/limits.ts';
import { readScenario } from '../scenario/scenario.ts';
import { withLines } from '../studies/init/config-lines.ts';
import { assumedDeployment, type Deployment } from '../studies/init/deployment.ts';
import { observedDeployment } from '../studies/init/observed.ts';
import { scenarioText } from '../studies/init/scenario-text.ts';
import type { Command, CommandContext } from './command.ts';
import { Flags, type FlagTable } from './flags.ts';
import { observerAt } from './node-advise-sources.ts';
import { productFlags, productInput, withUsageErrors } from './product-input.ts';

const flagTable: FlagTable = {
  observer: {
    value: 'URL',
    help: 'An ml-server that observes the cluster. It knows the pods, zones and settings.',
  },
  ...productFlags,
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
    return await withUsageErrors(async () => {
      const deployment = await deploymentOf(flags, context);
      const yaml = scenarioText(deployment);
      readScenario('the scenario of this cluster', yaml);
      for (const line of deployment.warnings ?? []) context.stderr(`warning: ${line}\n`);
      context.stdout(yaml);
      return 0;
    });
  },
};

function refuseIdle(flags: Flags): void {
  if (flags.positionals.length > 0)
    throw new SimUsageError(
      'init takes only flags, and prints the scenario: redirect it to a file',
    );
  if (flags.texts('observer').length > 0 && flags.texts('nodes').length > 0)
    throw new SimUsageError('--nodes has no effect with --observer, which counts the pods');
}

async function deploymentOf(flags: Flags, context: CommandContext): Promise<Deployment> {
  const observer = flags.text('observer');
  const count = flags.number('nodes', { least: 1, most: LIMITS.nodes.full });
  const { named, rendered, configured, warnings } = await productInput(flags, context);
  const known = rendered ?? configured;
  if (rendered && count !== undefined)
    throw new SimUsageError(
      '--nodes has no effect with manifests, which name the replicas: remove it',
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
