import { describe, expect, test } from 'vitest';
import { type RunResult, readScenario, runScenario } from '../../src/index.ts';
import { summaryText } from '../../src/report/summary.ts';

const GOSSIP = 'description: x\nmode: membership\ngossip: {preset: lan}\n';
const ZONES = `${GOSSIP}nodes: [{count: 2, zone: a}, {count: 2, zone: b}]\nduration: 1m\n`;

const run = (yaml: string): Promise<RunResult> => runScenario(readScenario('test', yaml));
const zones = (entries: string, assertions = ''): string =>
  `${ZONES}timeline: [${entries}]\nassert: [${assertions}]`;

describe('an assertion fails when it has nothing to measure', () => {
  const killAll = '{at: 20s, kill: all}';
  const partition = 'at: 20s, partition: [zone a, rest]';
  const healed = 'members == 4 within 9s after heal';

  test.each([
    [killAll, 'all views equal', 'no node was up at 60s'],
    [killAll, 'isolated nodes == 0 after 10s', 'no node was up at 20s'],
    [killAll, 'open suspicions == 0 within 5s after 30s', 'no node was up at 35s'],
    ['{at: 20s, kill: all, for: 5s}', 'all views equal after 10s', 'no node was up at 20s'],
    ['', 'lookups succeed', 'no node had a ring at 60s'],
    ['', 'oldest heartbeat age < 1ms', 'no node had a ring at 1s'],
    ['', 'instances <= 4', 'no node had a ring at 60s'],
    ['', 'lost writes == 0', 'nothing was written'],
    ['', 'detection max != 0s', 'nothing was measured'],
    ['', healed, 'there was no heal: the timeline has no fault'],
    [`{${partition}}`, healed, 'there was no heal: "partition zone a | rest" lasted'],
    [`{${partition}, for: 10m}`, healed, 'there was no heal'],
    [`{${partition}}, {at: 21s, pause: node-0, for: 1s}`, healed, 'there was no heal'],
    ['{at: 20s, pause: node-0}', 'members >= 1 within 1s after heal', 'there was no heal'],
    ['{at: 20s, link: {loss: 1%}}', healed, 'there was no heal'],
    ['{at: 50s, rolling_update: {pause: 1m}}', healed, 'there was no heal'],
  ])('[%s] %s', async (entries, assertion, found) => {
    const { verdicts } = await run(zones(entries, assertion));
    expect(verdicts[0]).toMatchObject({ held: false, found: expect.stringContaining(found) });
  });

  test('no node ever runs', async () => {
    const { verdicts } = await run(
      `${GOSSIP}nodes: [{count: 2, started: false}]\nduration: 5s\nassert: [deaths == 0]`,
    );
    expect(verdicts).toMatchObject([{ held: false, found: 'no node was ever up' }]);
  });

  test.each([
    [killAll, 'live nodes == 0, ready nodes == 0, false deaths == 0'],
    ['{at: 20s, kill: all, for: 5s}', 'strangers == 0, all views equal'],
    ['{at: 20s, kill: node-0}', 'members == 3 within 30s after heal'],
    ['{at: 20s, pause: node-0}, {at: 22s, resume: node-0}', healed],
    [`{at: 0s, link: {latency: 5ms}}, {${partition}, for: 2s}`, healed],
  ])('but [%s] is sound with %s', async (entries, assertions) => {
    const { verdicts } = await run(zones(entries, assertions));
    expect(verdicts.filter(({ held }) => !held)).toEqual([]);
  });
});

describe('a violation is not overlooked', () => {
  test.each([
    [
      'a crash has not been noticed yet',
      '{at: 20s, kill: node-0}',
      'members == 4 within 30s after heal',
    ],
    [
      'it lies between two samples',
      '{at: 20100ms, pause: node-0, for: 200ms}',
      'live nodes == 4 after 10s',
    ],
  ])('when %s', async (_, entries, assertion) => {
    expect((await run(zones(entries, assertion))).passed).toBe(false);
  });

  test.each([
    [29.2, '2 at 29.2s'],
    [7000.2, '2 at 7000.2s'],
  ])('at %d s of a run that keeps few of its samples', async (at, found) => {
    const { verdicts, samples } = await run(`
description: x
mode: membership
nodes: 3
duration: 2h
timeline: [{at: ${at}s, pause: node-1, for: 300ms}]
assert: [live nodes == 3 after 10s]`);
    expect(verdicts).toMatchObject([{ held: false, found }]);
    expect(samples.length).toBeLessThan(4002);
    expect(samples.filter(({ live }) => live === 2)).toHaveLength(1);
    expect(samples.at(-1)?.atMs).toBe(7_200_000);
  });

  test.each([
    ['until the end', '{at: 10s, kill: [a-2, b-2]}'],
    ['until the node is back', '{at: 10s, kill: [a-2, b-2], for: 70s}'],
  ])('when a crash goes undetected %s', async (_, entry) => {
    const { verdicts } = await run(`${GOSSIP}
nodes: [{count: 3, name: a, cluster: a}, {count: 3, name: b, cluster: b, gossip: {probe_interval: 10m}}]
duration: 90s
timeline: [${entry}]
assert: [detection max < 60s]`);
    expect(verdicts).toMatchObject([
      { held: false, found: expect.stringContaining('2 of 4 never finished') },
    ]);
  });

  test('when a write never arrives, or a node never gets ready', async () => {
    const { verdicts } = await run(`
description: x
nodes: 3
duration: 60s
config: {ring: {num_tokens: 1, lifecycler: classic, heartbeat_timeout: 1m, replication_factor: 1, min_ready_duration: 1s}}
workload: {every: 2s, from: 10s}
timeline: [{at: 20s, partition: [[node-0, node-1], rest]}, {at: 20s, dns: {fault: outage}}, {at: 21s, scale: {add: 1}}]
assert: [propagation max < 5s, full propagation p90 < 5s, time to ready max < 30s]`);
    expect(verdicts.map(({ held, found }) => [held, found.includes('never finished')])).toEqual(
      Array(3).fill([false, true]),
    );
  });
});

describe('a fault that would change nothing is refused', () => {
  test.each([
    ['link: {zones: [a, b]}', 'this changes no link'],
    ['link: {loss: 0}', 'this changes no link'],
    ['link: {zones: [a, b], nodes: node-0, loss: 1%}', 'nodes or zones, not both'],
    ['scale: {zone: a}', 'write add or remove'],
    ['partition: [zone a, zone b], for: 0s', 'for 0s changes nothing'],
    ['partition: [10%, rest]', '10% of 4 nodes is no node'],
    ['partition: [zone a, zone b, rest]', 'no node is left for "rest"'],
    ['kill: random 5', 'needs 5 nodes, but there are only 4'],
    ['slow_cpu: {nodes: all, turn: 0s}', 'slows nothing down'],
    ['clock_skew: {nodes: all, by: 0s}', 'moves no clock'],
    ['dns: {fault: outage}', 'do not use DNS'],
    ['forget: {instances: node-0}', 'have no ring'],
    ['scale: {add: 2}, for: 30s', '"for" cannot end scale'],
    ['config: {nodes: all, set: {}}, for: 30s', '"for" cannot end config'],
  ])('before the run: %s', (entry, message) => {
    expect(() => readScenario('test', zones(`{at: 20s, ${entry}}`))).toThrow(message);
  });

  test.each([
    ['partition: [zone a, rest], for: 5s', 'no node runs on the side "zone a"'],
    ['partition: [100%, rest]', 'no node runs on the side "rest"'],
    ['block: {from: zone a, to: zone b}', 'no two running nodes'],
    ['link: {zones: [a, b], loss: 1%}', 'no node runs in zone a'],
    ['kill: random 1}, {at: 21s, link: {loss: 1%}', 'no two running nodes'],
    ['kill: random 1}, {at: 21s, link: {zones: [b, b], loss: 1%}', 'no two running nodes'],
    ['slow_cpu: {nodes: node-0, turn: 1ms}', 'none of its nodes runs'],
    ['kill: random 3', 'needs 3 nodes, but there are only 2'],
    ['scale: {remove: 1, zone: a}', 'only 0 nodes are up'],
  ])('when its nodes are down: %s', async (entry, message) => {
    await expect(run(zones(`{at: 10s, kill: zone a}, {at: 20s, ${entry}}`))).rejects.toThrow(
      message,
    );
  });
});

test.each([
  ['partition: [zone a, rest]', [2, 2, 3, 3, 3]],
  ['partition: [zone b, zone a]', [2, 2, 3, 3, 3]],
  ['partition: [[node-0, node-1], rest]', [2, 2, 3, 3, 3]],
  ['link: {nodes: zone b, loss: 100%}', [2, 2, 1, 1, 1]],
  ['block: {from: zone b, to: rest}', [2, 2, 3, 3, 3]],
])('a node that is added later falls under %s', async (entry, members) => {
  const { nodes } = await run(zones(`{at: 5s, ${entry}}, {at: 20s, scale: {add: 1, zone: b}}`));
  expect(nodes.map((node) => node.members)).toEqual(members);
});

test('two halves leave no node between them', async () => {
  const { nodes } = await run(zones('{at: 5s, partition: [50%, 50%]}'));
  expect(nodes.map((node) => node.members)).toEqual([2, 2, 2, 2]);
});

test('a run without assertions says that it checked nothing', async () => {
  const text = summaryText(await run(zones('')));
  expect(text).toContain('nothing was checked');
  expect(text).not.toContain('passed');
});

test.each([
  [
    'nodes: [{count: 100000}, {count: 100000}]',
    '200,000 nodes at a time in mode full are too many: the limit is 2,000',
  ],
  [
    'nodes: 3\ntimeline: [{at: 1s, every: 1ms, times: 9999, scale: {add: 100000}}]',
    'timeline.0: 100,003 nodes',
  ],
  [
    'nodes: 3\ntimeline: [{at: 1s, every: 1ms, times: 9999, scale: {add: 9, remove: 9}}]',
    'over the whole run',
  ],
  ['nodes: 3\nsample: 0s', 'sample: write at least 0.1ms'],
  [
    'nodes: 3\ntimeline: [&a {at: 1s, every: 1us, times: 99999, note: a}, *a]',
    'repetitions are too many',
  ],
  ['nodes: 3\nworkload: {every: 0s}', 'every: write at least 0.1ms'],
  ['nodes: 3\nworkload: {writers: 100000, burst: 100000}', 'writes at once'],
  ['nodes: 3\nworkload: {value_bytes: 5GB}', 'bytes are too many'],
  [`nodes: 3\n#${'x'.repeat(1e6)}`, 'the file is too large'],
])('oversized input is refused: %#', (part, message) => {
  expect(() => readScenario('test', `description: x\nduration: 1m\n${part}`)).toThrow(message);
});

test.each([
  ['{at: 16s, partition: [node-0, rest]}', [expect.stringMatching(/max < 5s.*lower bound/)]],
  ['', []],
])('a limit is undecided only if writes are stuck at the end: [%s]', async (entry, expected) => {
  const { undecided = [] } = await run(`
description: x
nodes: 3
duration: 20s
workload: {every: 1s}
timeline: [${entry}]
assert: [propagation max < 5s, propagation max > 0s]`);
  expect(undecided).toEqual(expected);
});

test('a ring that looks healthy is undecided if the run ends before its heartbeat timeout', async () => {
  const { undecided } = await run(`
description: x
nodes: 3
duration: 60s
config: {ring: {heartbeat_timeout: 1m}}
timeline: [{at: 20s, partition: [node-0, rest]}]
assert: [unhealthy instances == 0 within 20s after 20s]`);
  expect(undecided).toEqual([expect.stringContaining('before the fault took effect')]);
});
