import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { type RunResult, readScenario, runScenario } from '../../src/index.ts';

const SOURCE = fileURLToPath(new URL('scenario.yaml', import.meta.url));

const read = (rest: string) =>
  readScenario(
    SOURCE,
    `description: x\nprogram: programs/ticker.mjs\nnodes: 3\nduration: 90s\n${rest}`,
  );
const run = (rest: string): Promise<RunResult> => runScenario(read(rest));
const found = ({ verdicts }: RunResult) => verdicts.map(({ held, found }) => [held, found]);

test('assertions on the output find a bug, the same way each time', async () => {
  const rest = `
timeline: [{at: 20s, partition: [node-0, rest], for: 20s}]
assert:
  - log duplicates /tick \\d+/ == 0
  - log gap /^tick/ < 21s
  - log duplicates /tock/ == 0
  - isolated nodes == 1 at 39s
  - all views equal within 45s after heal`;
  const result = await run(rest);
  expect(result.verdicts).toMatchObject([
    { held: false, atMs: expect.toSatisfy((ms) => ms > 20_000 && ms < 40_000) },
    { held: true },
    { held: false, found: 'nothing was measured; no line matches' },
    { held: true },
    { held: true },
  ]);
  expect((await run(rest)).traceSha256).toBe(result.traceSha256);
});

test('the timeline has every verb', async () => {
  const result = await run(`
env: {VERSION: 1}
timeline:
  - {at: 2s, kill: node-0, for: 1s}
  - {at: 4s, stop: node-1, for: 1s}
  - {at: 6s, restart: {nodes: random 1}}
  - {at: 7s, pause: node-2, for: 1s}
  - {at: 9s, clock_skew: {nodes: all, by: 1h}, for: 1s}
  - {at: 11s, block: {from: node-0, to: rest}, for: 1s}
  - {at: 13s, break_link: {from: node-0, to: node-1}, mode: reject, for: 1s}
  - {at: 15s, break_dns: stale, for: 1s}
  - {at: 17s, crash_loop: {nodes: node-0, crashes: 2, up_for: 1s}}
  - {at: 25s, replace_machine: {nodes: node-1, after: 1s}}
  - {at: 30s, scale: {remove: 1}}
  - {at: 35s, deploy: {env: {VERSION: 2}, pause: 1s}}
  - {at: 50s, blue_green: {overlap: 2s}}
  - {at: 60s, kill: node-6}
  - {at: 61s, start: all}
assert: [live nodes == 2 at 2s, log lines /version 2/ == 5, members == 2 within 20s after heal]`);
  expect(found(result)).toEqual([
    [true, '2 at 2s'],
    [true, '5'],
    [true, expect.any(String)],
  ]);
  const up = result.nodes.filter(({ state }) => state === 'up');
  expect(up.map(({ name }) => name)).toEqual(['node-6', 'node-7']);
});

test('a replica that crashes fails the run', async () => {
  const result = await run('env: {CRASH: yes}\nassert: [live nodes >= 0]');
  expect(found(result)).toEqual([
    [false, expect.stringMatching(/node-\d crashed: SyntaxError/)],
    [false, expect.stringContaining('undecided')],
  ]);
});

test('a fault that hits no replica ends the run', async () => {
  await expect(run('timeline: [{at: 2s, kill: node-1}, {at: 3s, stop: node-1}]')).rejects.toThrow(
    'timeline.1 (3s stop node-1) cannot happen: it can only apply to node-0, node-2',
  );
});

test.each([
  ['network: {loss: 1%}', 'network: this key is for ml-server'],
  ['timeline: [{at: 1s, rolling_update: {graceful: false}}]', 'are for ml-server'],
  ['timeline: [{at: 1s, deploy: {program: v2.mjs}}]', 'there is no file'],
  ['timeline: [{at: 1s, scale: {add: 200}}]', 'the limit is 200'],
  ['timeline: [{at: 1s, kill: all, mode: reject}]', 'mode belongs to'],
  ['assert: [deaths == 0]', 'this assertion is for ml-server'],
  ['assert: [log lines /(/ == 0]', 'Invalid regular expression'],
])('a scenario of a program refuses %s', (rest, message) => {
  expect(() => read(rest)).toThrow(message);
});

test.each([
  'env: {A: b}',
  'timeline: [{at: 1s, deploy: {surge: 1}}]',
  'assert: [log lines /a/ == 0]',
])('a scenario of ml-server refuses %s', (rest) => {
  expect(() => readScenario('test', `description: x\nnodes: 3\nduration: 9s\n${rest}`)).toThrow(
    'needs a scenario with "program"',
  );
});

test('a timeline blocks and silences connections', async () => {
  const result = await run(`
timeline:
  - {at: 5s, silence_connections: {nodes: node-0, direction: send}}
  - {at: 30s, block_inbound: all, mode: reject, for: 20s}
assert:
  - isolated nodes == 3 at 49s
  - all views equal at 89s`);
  expect(result.verdicts.map(({ held }) => held)).toEqual([true, true]);
  expect(JSON.stringify(result)).toContain('silence');
  expect(() => read('timeline: [{at: 1s, silence_connections: {nodes: all}, for: 1s}]')).toThrow(
    /stay silent/,
  );
});
