import { expect, test } from 'vitest';
import { readScenario, runScenario } from '../../src/index.ts';
import { builtInNames, scenarioFile } from '../../src/scenario/node-files.ts';

/** `pnpm site:scenarios` runs the scenarios up to this size, and fails if one does. */
const SITE_MAX_NODES = 100;
/** Takes minutes: a CI step of its own runs it with `ml-sim run`. */
const SLOW = 'big-ring';

const large = builtInNames()
  .filter((name) => name !== SLOW)
  .map((name) => readScenario(name, scenarioFile(name).yaml))
  .filter(({ text }) => text.nodes.reduce((sum, { count }) => sum + count, 0) > SITE_MAX_NODES);

test.each(large)('the built-in scenario $name holds', async (scenario) => {
  const result = await runScenario(scenario);
  expect(result.verdicts.filter(({ held }) => !held)).toEqual([]);
  expect(result.warnings).toEqual([]);
  expect(result.passed).toBe(true);
});

test.each(builtInNames().filter((name) => /clock|future|forgotten$/.test(name)))(
  'the built-in scenario %s, whose faults only a run can judge, does not warn',
  async (name) => {
    const { warnings, passed } = await runScenario(readScenario(name, scenarioFile(name).yaml));
    expect([warnings, passed]).toEqual([[], true]);
  },
);
