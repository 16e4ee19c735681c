import { expect, test, vi } from 'vitest';
import { COMMANDS } from '../../src/cli/commands.ts';
import { commandHelp, helpText } from '../../src/cli/help.ts';
import { builtInNames, scenarioFile } from '../../src/scenario/node-files.ts';
import { readScenario } from '../../src/scenario/scenario.ts';
import { mlSim } from '../ml-sim.ts';

test.each(COMMANDS)('the table in cli.ts has $name', async (command) => {
  expect(await mlSim([command.name, '--help'])).toMatchObject({ out: commandHelp(command) });
});

test('the help describes each command as its file does, without loading the simulator', async () => {
  vi.resetModules();
  vi.doMock('../../src/cli/run.ts', () => expect.fail('run.ts is loaded'));
  const { runCli } = await import('../../src/cli/cli.ts');
  const stdout = vi.fn();
  await runCli(['--help'], { stdout }).finally(() => vi.doUnmock('../../src/cli/run.ts'));
  expect(stdout).toHaveBeenCalledWith(helpText(COMMANDS));
});

test('list shows the description that a run of the scenario reads', async () => {
  const { out } = await mlSim(['list']);
  const expected = builtInNames().map(
    (name) => `${name} ${readScenario(name, scenarioFile(name).yaml).text.description}`,
  );
  expect(out.trimEnd().replace(/^(\S+) +/gm, '$1 ')).toBe(expected.join('\n'));
});
