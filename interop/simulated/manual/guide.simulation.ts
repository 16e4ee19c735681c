import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { readScenario, runScenario } from '../../../apps/sim/src/index.ts';
import { codeBlocks } from '../../../tools/code-blocks.ts';

const guide = readFileSync(
  new URL('../../../docs/guides/write-a-scenario.md', import.meta.url),
  'utf8',
);
const [, zone = '', backup = ''] = codeBlocks(guide)
  .filter(({ language }) => language === 'yaml')
  .map(({ code }) => code);
const SOURCE = fileURLToPath(
  new URL('../../../apps/sim/test/scenario/programs/scenario.yaml', import.meta.url),
);

// interop/manual/commands.interop.ts runs the zone outage as it is.
test.each([
  [
    'the zone outage without replicas',
    zone,
    ['ring.replication_factor=1'],
    ['lookups succeed after 30s'],
  ],
  ['the backup', backup, [], []],
])('the guide is right about %s', async (_, yaml, set, failing) => {
  const { verdicts } = await runScenario(readScenario(SOURCE, yaml, { set }));
  expect(verdicts.length).toBeGreaterThan(1);
  expect(verdicts.filter(({ held }) => !held).map(({ text }) => text)).toEqual(failing);
});

test('the guide shows the program that its scenario runs', () => {
  expect(guide).toContain(
    readFileSync(
      new URL('../../../apps/sim/test/scenario/programs/backup.mjs', import.meta.url),
      'utf8',
    ),
  );
});
