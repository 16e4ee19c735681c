import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { builtInNames } from '../../src/scenario/node-files.ts';
import { mlSim } from '../ml-sim.ts';

const folder = mkdtempSync(join(tmpdir(), 'ml-sim-check-'));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, rest: string): string {
  const path = join(folder, name);
  writeFileSync(path, `description: x\nnodes: 100\nduration: 24h\n${rest}\n`);
  return path;
}

test('every built-in scenario is valid, without a warning', async () => {
  expect(await mlSim(['check', ...builtInNames()])).toMatchObject({ code: 0, err: '' });
});

test('check reports on every file, and fails if one is invalid', async () => {
  const bad = file('bad.yaml', 'timeline: [{at: 23h, kill: node-700}]');
  const idle = file('idle.yaml', '');
  const { code, out, err } = await mlSim(['check', bad, idle]);
  expect([code, out]).toEqual([2, `${idle} is valid\n`]);
  expect(err).toMatch(/bad\.yaml:4:\d+: timeline\.0\.kill\.0: no node is called "node-700"/);
  expect(err).toMatch(/warning: .*idle\.yaml.*there are no assertions/);
});

test.each([
  ['assert: [lost writes == 0]', 'the scenario has no workload'],
  ['workload: {from: 25h}\nassert: [propagation max < 1s]', 'ends before its first write'],
  ['mode: membership\nassert: [lookups agree]', 'have no ring'],
  ['assert: [members == 100 at 25h]', 'the run ends after'],
  ['assert: [members == 100 within 1m after heal]', 'the timeline has no fault'],
  [
    'timeline: [{at: 23h, pause: node-1, for: 2h}]\nassert: [members == 100 within 1m after heal]',
    'does not end within the run',
  ],
])('check refuses an assertion that cannot hold: %s', async (rest, reason) => {
  expect(await mlSim(['check', file('unsatisfiable.yaml', rest)])).toMatchObject({
    code: 2,
    err: expect.stringContaining(reason),
  });
});
