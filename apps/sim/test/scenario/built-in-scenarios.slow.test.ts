import { expect, test } from 'vitest';
import { builtInNames, scenarioFile } from '../../src/scenario/node-files.ts';
import { inspectScenario } from '../../src/scenario/scenario.ts';

// `pnpm site:scenarios` runs them, and built-in-scenarios.simulation.ts the large ones.

test('there are at least twenty built-in scenarios, and each has a description and no warning', () => {
  const names = builtInNames();
  expect(names.length).toBeGreaterThanOrEqual(20);
  for (const name of names) {
    const { source, yaml } = scenarioFile(name);
    const { scenario, warnings } = inspectScenario(source, yaml, {});
    const { text } = scenario;
    expect(warnings, name).toEqual([]);
    expect(text.pain, name).toMatch(/^[A-Z].*\.$/);
    expect(text.description, name).toMatch(/^[A-Z].*\.$/);
    expect(text.assert.length, name).toBeGreaterThanOrEqual(3);
  }
});
