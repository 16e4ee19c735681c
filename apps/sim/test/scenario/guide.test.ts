import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { ASSERTION_SUBJECTS } from '../../src/checks/quantities.ts';
import { timelineEntry } from '../../src/faults/timeline.ts';
import { readScenario } from '../../src/index.ts';
import { allowedKeys } from '../../src/scenario/allowed-keys.ts';

const guide = readFileSync(
  new URL('../../../../docs/guides/write-a-scenario.md', import.meta.url),
  'utf8',
);
const [, example = ''] = /^```yaml\n(.*?)^```$/ms.exec(guide) ?? [];
const [, happenings = '', assertions = ''] = guide.split(/^## /m);

/** What stands in code in the first column of the tables. */
function firstColumn(section: string): readonly string[] {
  const cells = [...section.matchAll(/^\| (`.*?) +\|/gm)].map(([, cell = '']) => cell);
  return cells.flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)].map(([, code = '']) => code));
}

describe('docs/guides/write-a-scenario.md', () => {
  test('has examples that can be read', () => {
    const timeline = firstColumn(happenings).map((entry) => `  - at: 1m\n    ${entry}\n`);
    const given = example.replace(/^timeline:\n/m, (line) => line + timeline.join(''));
    const { text } = readScenario('the example', given);
    expect(text.timeline).toHaveLength(timeline.length + 1);
  });

  test('names everything that can happen and that can be asserted', () => {
    const timing = ['at', 'for', 'every', 'times'];
    const actions = allowedKeys(timelineEntry, []).filter((key) => !timing.includes(key));
    expect(new Set(firstColumn(happenings).map((entry) => entry.split(':')[0]))).toEqual(
      new Set(actions),
    );
    const subjects = ASSERTION_SUBJECTS.map((subject) => subject.replace(/ p50\|.*/, ''));
    const named = firstColumn(assertions).map((code) =>
      code.replace(/ (max|p99)?( ?[<=]+ .*)?$/, ''),
    );
    expect(new Set(named)).toEqual(new Set(subjects));
  });
});
