import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { ASSERTION_SUBJECTS } from '../../src/checks/quantities.ts';
import { timelineEntry } from '../../src/faults/timeline.ts';
import { allowedKeys } from '../../src/scenario/allowed-keys.ts';
import { inspectScenario } from '../../src/scenario/scenario.ts';
import { scenarioSchema } from '../../src/scenario/schema.ts';

// interop/simulated/manual/guide.simulation.ts runs the examples of the guide.

const reference = readFileSync(
  new URL('../../../../docs/reference/scenarios.md', import.meta.url),
  'utf8',
);
const [, keys = '', timeline = '', assertions = ''] = reference.split(/^## /m);
const [common = '', ofServer = '', ofProgram = ''] = timeline.split(/^### /m);

/** The code spans in the first column of the tables. */
function firstColumn(section: string): readonly string[] {
  const cells = [...section.matchAll(/^\| (`.*?) +\|/gm)].map(([, cell = '']) => cell);
  return cells.flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)].map(([, code = '']) => code));
}

describe('docs/reference/scenarios.md', () => {
  test.each([
    [
      'nodes: [{count: 5, zone: a}, {count: 5, zone: b}]\nconfig: {health-check.url: tcp://a:1}',
      common + ofServer,
    ],
    ['nodes: 4\nprogram: programs/backup.mjs', common + ofProgram],
  ])('has valid entries, and marks those that "for" ends: %j', (head, section) => {
    const source = fileURLToPath(new URL('scenario.yaml', import.meta.url));
    for (const entry of firstColumn(section)) {
      const yaml = `description: x\nduration: 5m\n${head}\ntimeline: [{at: 1m, for: 5s, ${entry}}]`;
      const read = (text: string) => () => inspectScenario(source, text, {});
      if (section.includes(`\`${entry}\` *`)) expect(read(yaml), entry).not.toThrow();
      else {
        expect(read(yaml), entry).toThrow('"for" cannot end');
        expect(read(yaml.replace('for: 5s, ', '')), entry).not.toThrow();
      }
    }
  });

  test('names every key, action and subject', () => {
    expect(new Set([...firstColumn(keys), 'timeline', 'assert', 'pain', 'version'])).toEqual(
      new Set(allowedKeys(scenarioSchema, [])),
    );
    const actions = firstColumn(timeline).map((entry) => entry.split(':')[0]);
    expect(new Set([...actions, 'at', 'for', 'every', 'times', 'mode'])).toEqual(
      new Set(allowedKeys(timelineEntry, [])),
    );
    const subjects = ASSERTION_SUBJECTS.map((subject) => subject.replace(/ p50\|.*/, ''));
    const named = firstColumn(assertions).map((code) => code.replace(/ (max|p99)$/, ''));
    expect(new Set(named)).toEqual(new Set(subjects));
  });
});

test('the tuning guide has the query that CI runs from the guide to memberlist', () => {
  const [tuning, memberlist] = ['tuning', 'configure-memberlist'].map((name) =>
    readFileSync(new URL(`../../../../docs/guides/${name}.md`, import.meta.url), 'utf8'),
  );
  expect(memberlist).toContain(/`(max\(time.*)`/.exec(tuning)[1]);
});
