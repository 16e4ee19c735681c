import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { described } from '../../src/faults/describe.ts';
import { readScenario } from '../../src/index.ts';
import { scenarioJsonSchema } from '../../src/scenario/schema.ts';
import { cellsOf, complaint, judge, scenarioPath, yamlOf } from './matrix.ts';
import { EXAMPLES, SETTINGS } from './matrix-cells.ts';

const {
  at,
  for: _for,
  every,
  times,
  mode,
  note,
  ...verbs
} = scenarioJsonSchema().properties.timeline.items.properties;
const reference = readFileSync(
  new URL('../../../../docs/reference/scenarios.md', import.meta.url),
  'utf8',
);

describe.each(Object.entries(verbs))('%s', (verb, schema) => {
  test('has an example in matrix-cells.ts with each of its options, and a row in the reference', () => {
    const options = (schema.anyOf ?? [schema]).flatMap(({ properties = {} }) =>
      Object.keys(properties),
    );
    expect(Object.keys(EXAMPLES)).toContain(verb);
    expect(new Set(Object.keys(EXAMPLES[verb].options ?? {}))).toEqual(new Set(options));
    expect(reference).toMatch(new RegExp(`^\\| [^|]*\`${verb}: `, 'm'));
  });

  test('prints its numbers as written: describe.ts must know counts and shares', () => {
    const path = scenarioPath();
    const numbers = Object.entries(EXAMPLES[verb].options ?? {})
      .map(([key, values]) => [key, values.at(-1)])
      .filter(([, value]) => /^-?\d/.test(`${value}`));
    for (const [key, value] of numbers) {
      const timeline = [{ at: '1s', [verb]: { ...EXAMPLES[verb].base, [key]: value } }];
      const lines = ['sidecars', 'program'].flatMap((world) => {
        try {
          return readScenario(path, yamlOf(world, timeline)).text.timeline.map((one) =>
            described(one),
          );
        } catch (_refused) {
          return [];
        }
      });
      expect(lines[0]).toMatch(new RegExp(`${key} ${value}(/s)?(,|$)`));
    }
  });

  // matrix.simulation.ts has all cells and worlds.
  test('and each of its options have an effect, are refused or warn, on servers and in a program', async () => {
    // One cell of `restart` comes after the cold start.
    const verdictOf = judge(verb === 'restart' ? '28s' : '16s');
    const complaints: string[] = [];
    for (const cell of cellsOf(verb).filter(({ isCore }) => isCore)) {
      for (const world of ['sidecars', 'program'])
        complaints.push(...complaint(world, cell, await verdictOf(world, cell)));
    }
    expect(complaints).toEqual([]);
  });
});

test.each(
  Object.keys(EXAMPLES)
    .flatMap(cellsOf)
    .filter(({ timeline }) => JSON.stringify(timeline).includes(JSON.stringify(SETTINGS))),
)('a misspelt setting is refused before the run in $name', ({ timeline }) => {
  const yaml = yamlOf('servers', timeline).replace('gossip_nodes', 'gossip_nods');
  expect(() => readScenario('s', yaml)).toThrow(/timeline\.0.*gossip_nods/);
});
