import { ScenarioError, SimUsageError } from '../errors.ts';
import { scenarioFile } from '../scenario/node-files.ts';
import { inspectScenario, type ScenarioOverrides } from '../scenario/scenario.ts';
import type { Command, CommandContext } from './command.ts';
import { Flags, type FlagTable } from './flags.ts';

const flagTable: FlagTable = {
  nodes: { value: 'N', help: 'The number of nodes, as for run.' },
  set: { value: 'path=value', repeatable: true, help: 'Override an option or a key, as for run.' },
};

/** `ml-sim check`: validates scenarios without running them. */
export const checkCommand: Command = {
  name: 'check',
  args: '<scenario…>',
  summary: 'Validate scenario files without running them',
  details: [
    'Reports what run would refuse before it starts, and assertions that have nothing to measure. What depends on the state of the cluster, such as a kill of a node that is already down, shows only in a run.',
    'Exit codes: 0 every file is valid, 2 one is not.',
  ],
  flags: flagTable,
  run: async (argv, context) => {
    const flags = new Flags('check', argv, flagTable);
    if (flags.positionals.length === 0)
      throw new SimUsageError('check takes one or more scenario files');
    const overrides = { nodes: flags.number('nodes', { least: 1 }), set: flags.texts('set') };
    const valid = flags.positionals.map((path) => check(path, overrides, context));
    return valid.every(Boolean) ? 0 : 2;
  },
};

function check(path: string, overrides: ScenarioOverrides, context: CommandContext): boolean {
  try {
    const { source, yaml } = scenarioFile(path);
    const { unsatisfiable, warnings } = inspectScenario(source, yaml, overrides);
    for (const line of warnings) context.stderr(`warning: ${line}\n`);
    for (const line of unsatisfiable) context.stderr(`${line}\n`);
    if (unsatisfiable.length === 0) context.stdout(`${source} is valid\n`);
    return unsatisfiable.length === 0;
  } catch (error) {
    if (!(error instanceof ScenarioError || error instanceof SimUsageError)) throw error;
    context.stderr(`${error.message}\n`);
    return false;
  }
}
