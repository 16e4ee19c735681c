import { expect, test } from 'vitest';
import { readScenario } from '../../src/index.ts';
import { builtInNames, scenarioFile } from '../../src/scenario/node-files.ts';

// `pnpm site:scenarios` runs them, and built-in-scenarios.simulation.ts the large ones.

test('there are at least twenty built-in scenarios, and each has a description', () => {
  const names = builtInNames();
  expect(names.length).toBeGreaterThanOrEqual(20);
  for (const name of names) {
    const { source, yaml } = scenarioFile(name);
    const { text } = readScenario(source, yaml);
    expect(text.pain, name).toMatch(/^[A-Z].*\.$/);
    expect(text.description, name).toMatch(/^[A-Z].*\.$/);
    expect(text.assert.length, name).toBeGreaterThanOrEqual(3);
  }
});
