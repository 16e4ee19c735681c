import { expect, test } from 'vitest';
import { COMMANDS } from '../../src/cli/commands.ts';
import { commandHelp } from '../../src/cli/help.ts';
import { builtInNames, scenarioFile } from '../../src/scenario/node-files.ts';
import { readScenario } from '../../src/scenario/scenario.ts';
import { mlSim } from '../ml-sim.ts';

test.each(COMMANDS)('LOADERS in cli.ts has $name', async (command) => {
  expect(await mlSim([command.name, '--help'])).toMatchObject({ out: commandHelp(command) });
});

test('list shows the description that a run of the scenario reads', async () => {
  const { out } = await mlSim(['list']);
  const expected = builtInNames().map(
    (name) => `${name} ${readScenario(name, scenarioFile(name).yaml).text.description}`,
  );
  expect(out.trimEnd().replace(/^(\S+) +/gm, '$1 ')).toBe(expected.join('\n'));
});
