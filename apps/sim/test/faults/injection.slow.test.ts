import { describe, expect, test } from 'vitest';
import { readScenario, runScenario } from '../../src/index.ts';
import { runJson } from '../../src/report/json.ts';
import { runHtml } from '../../src/report/run-html.ts';
import { summaryText } from '../../src/report/summary.ts';

const MEMBERS = 'mode: membership, nodes: [{ count: 4, zones: [a, b] }]';
const SERVERS = 'nodes: 3, config: { ring: { num_tokens: 4 } }';
const PRODUCT =
  'product: pyroscope, nodes: [{ count: 3, name: i, component: ingester }, { name: q, component: querier }]';
const LOSE = '{ at: 5s, replace_machine: { nodes: node-1, after: 1s } }';

const read = (world: string, entries: string) =>
  readScenario('s', `{ description: d, duration: 30s, ${world}, timeline: [${entries}] }`);

async function run(world: string, entries: string) {
  const result = await runScenario(read(world, entries));
  const up = result.nodes.filter(({ state }) => state === 'up').map(({ name }) => name);
  return { ...result, up, labels: result.faults?.map(({ label }) => label) };
}

describe('a lost machine', () => {
  test.each(['random 1', 'zone b', 'node-*', '25%'])('is not lost again by %s', async (nodes) => {
    const entry = `{ at: 5s, every: 2s, times: 10, replace_machine: { nodes: ${nodes}, after: 1s } }`;
    const { up, warnings } = await run(MEMBERS, entry);
    expect([up.length, warnings]).toEqual([4, []]);
  });

  test.each([
    [`${LOSE}, { at: 9s, kill: node-0 }, { at: 10s, start: all }`, 4],
    [`{ at: 4s, kill: node-1, for: 9s }, ${LOSE}`, 4],
    [`{ at: 4s, restart: node-1, for: 9s }, ${LOSE}`, 4],
    [`{ at: 4s, crash_loop: node-1 }, ${LOSE}`, 4],
    [`{ at: 4s, deploy: { nodes: node-1, down_for: 9s } }, ${LOSE}`, 4],
    [
      '{ at: 5s, ip_reuse: { of: node-1, name: x } }, { at: 9s, kill: x }, { at: 10s, start: all }',
      4,
    ],
    [
      '{ at: 5s, blue_green: { overlap: 1s } }, { at: 20s, kill: node-5 }, { at: 21s, start: all }',
      4,
    ],
    [`${LOSE}, { at: 10s, start: node-1 }`, 5],
    ['{ at: 0s, replace_machine: node-1 }', 4],
    ['{ at: 5s, scale: { remove: 2 } }, { at: 20s, start: all }', 4],
    [
      '{ at: 2s, scale: { remove: 2 } }, { at: 15s, every: 2s, times: 5, replace_machine: { nodes: random 1, after: 1s } }',
      2,
    ],
  ])('returns only by name: [%s] leaves %d nodes', async (entries, count) => {
    const { up, warnings } = await run(MEMBERS, entries);
    expect([up.length, warnings]).toEqual([count, []]);
  });

  test.each(['replace_machine: watcher', 'blue_green: { overlap: 1s }'])(
    'passes on the settings of its group in %s',
    async (entry) => {
      let last: object | undefined;
      const world =
        'nodes: [{ count: 2 }, { name: watcher, listed: false, config: { ring: { mode: observer } } }]';
      await runScenario(read(world, `{ at: 5s, ${entry} }`), {
        onCluster: (cluster) =>
          cluster.observe(() => {
            last = cluster.nodes.at(-1)?.spec;
          }),
      });
      expect(last).toMatchObject({
        name: expect.stringMatching(/^node-/),
        listed: false,
        config: { ring: { mode: 'observer' } },
      });
    },
  );
});

/** A run without assertions of its own fails only for this reason. */
function expectFailure(result, reason: RegExp | string): void {
  const found =
    typeof reason === 'string' ? expect.stringContaining(reason) : expect.stringMatching(reason);
  expect(result).toMatchObject({
    passed: false,
    warnings: [found],
    verdicts: [{ text: 'the scenario ran as written', held: false, found }],
  });
}

test.each([
  [`${SERVERS}, behind_service: true`, /^behind_service: .*; remove it/],
  [`${MEMBERS}, workload: { every: 1s }`, /^workload: .*no store; remove/],
  [`${SERVERS}, workload: { from: 29s, every: 2s }`, /^workload: .*before its first write; /],
])('an option that can have no effect fails the run: %s', async (world, reason) => {
  expectFailure(await run(world, ''), reason);
});

test.each([
  'block: { from: node-0, to: node-1 }',
  'mode: one-way, break_link: { from: node-0, to: node-1 }',
])('over TCP, %s passes, and the reports say that it breaks both ways', async (entry) => {
  const result = await run(`${SERVERS}, assert: [live nodes == 3]`, `{ at: 10s, ${entry} }`);
  expect(result.passed).toBe(true);
  for (const report of [summaryText, runJson, runHtml])
    expect(report(result)).toContain('both ways');
});

test.each([
  'kill: [node-0, random 3]',
  'kill: [random 2, zone a]',
  'slow_cpu: { nodes: [node-0, random 3], turn: 1ms }',
])('in %s, the drawn nodes add to the listed ones', async (entry) => {
  const { faults, warnings } = await run(
    MEMBERS.replace('] }]', '] }, { name: late, started: false }]'),
    `{ at: 10s, ${entry} }`,
  );
  expect([faults[0].nodes, warnings]).toEqual([['node-0', 'node-1', 'node-2', 'node-3'], []]);
});

describe('what cannot be injected fails the run', () => {
  test.each([
    [SERVERS, 'link: { corrupt: 100% }', 'mode: datagram'],
    [SERVERS, 'link: { duplicate: 5%, loss: 1% }', 'link.duplicate'],
    [PRODUCT, 'link: { reorder: 5%, reorder_by: 1s }', 'link.reorder'],
    [`${SERVERS}, network: { corrupt: 1% }`, 'note: x', 'network.corrupt'],
    [
      `${MEMBERS}, network: { mode: tcp, zones: [{ from: a, to: b, reorder: 1% }] }`,
      'note: x',
      'network.zones.0.reorder',
    ],
    [MEMBERS, 'every: 2s, times: 3, partition: [node-0, rest]', 'add "for"'],
    [MEMBERS, 'every: 2s, times: 3, pause: node-0', 'add "for"'],
    [SERVERS, 'every: 2s, times: 3, clock_skew: { nodes: node-0, by: 1s }', 'do not add up'],
    [SERVERS, 'every: 2s, times: 2, forget: node-1 }, { at: 9s, kill: node-1', 'no ring entry'],
    [PRODUCT, 'forget: { instances: q, by: i-0 }', 'no ring entry'],
    [PRODUCT, 'forget: component querier', 'no ring entry'],
    [
      MEMBERS,
      'every: 2s, times: 3, partition: [zone a, rest] }, { at: 11s, scale: { add: 1 }',
      'add "for"',
    ],
    [PRODUCT, 'forget: [q, i-1]', 'skipped q'],
  ])('%s: %s', async (world, entry, reason) => {
    expectFailure(await run(world, `{ at: 10s, ${entry} }`), reason);
  });

  test.each([
    'kill: [node-1, node-2]',
    'pause: [node-1, node-2], for: 1s',
    'partition: [[node-1, node-2], rest]',
    'slow_cpu: { nodes: [node-1, node-2], turn: 1ms }, for: 1s',
    'replace_machine: node-1',
    'ip_reuse: { of: node-1, name: other }',
    'start: all',
  ])('after node-1 is lost: %s', async (entry) => {
    const result = await run(MEMBERS, `${LOSE}, { at: 10s, ${entry} }`);
    expectFailure(result, /^timeline\.1 \(10s .*skipped (node-1|all)/);
  });

  test.each([
    ['{ at: 1ms, kill: all }', 'after start.spread'],
    [
      '{ at: 5s, slow_cpu: { nodes: [node-0, node-4], turn: 1ms } }, { at: 9s, scale: { add: 1 } }',
      'skipped node-4',
    ],
    [
      '{ at: 5s, clock_skew: { nodes: all, by: 1s } }, { at: 9s, clock_skew: { nodes: random 1, by: 1s } }',
      'replaced the skew',
    ],
  ])('%s', async (entries, warning) => {
    expectFailure(await run(MEMBERS, entries), warning);
  });

  test('although its assertions hold, and the text, JSON and HTML reports say why', async () => {
    const entry = '{ at: 5s, for: 1s, link: { corrupt: 1% } }';
    const result = await run(`${SERVERS}, assert: [members == 3 within 5s after heal]`, entry);
    expect(result.passed).toBe(false);
    for (const report of [summaryText, runJson, runHtml])
      expect(report(result)).toContain('timeline.0.link.corrupt: not injected');
  });
});

test.each([
  '{ at: 5s, link: { corrupt: 1% } }, { at: 6s, block: { from: node-0, to: node-1 } }',
  '{ at: 5s, every: 4s, times: 3, pause: node-0 }, { at: 6s, every: 4s, times: 3, resume: node-0 }',
  '{ at: 5s, every: 4s, times: 3, link: { loss: 9% } }, { at: 7s, every: 4s, times: 3, link: { loss: 0 } }',
  '{ at: 5s, every: 4s, times: 3, slow_cpu: { nodes: random 1, turn: 1ms } }',
  '{ at: 5s, clock_skew: { nodes: node-0, by: 1s } }, { at: 6s, clock_skew: { nodes: node-0, by: 0s } }, { at: 7s, clock_skew: { nodes: node-0, by: 2s } }',
  '{ at: 5s, kill: node-0, for: 9s }, { at: 6s, partition: [[node-0, node-1], rest] }',
  '{ at: 5s, kill: node-0 }, { at: 6s, kill: [node-*] }',
  '{ at: 5s, every: 4s, times: 2, slow_cpu: { nodes: all, turn: 1ms } }, { at: 6s, scale: { add: 1 } }',
])('[%s] is injected as written', async (entries) => {
  expect((await run(MEMBERS, entries)).warnings).toEqual([]);
});

test('the printed timeline has the mode and the repetitions', async () => {
  const entry =
    '{ at: 5s, for: 1s, every: 7s, times: 3, mode: one-way, break_link: { from: node-0, to: node-1 } }';
  expect((await run(MEMBERS, entry)).timeline).toEqual([
    '5s break_link from node-0, to node-1 (one-way) for 1s, 3 times, every 7s',
  ]);
});

test('the text report prints no control character of the timeline', async () => {
  const result = await run(MEMBERS, '{ at: 5s, note: "a\\e[2Jb" }');
  const origin = { command: '', lines: result.timeline ?? [] };
  expect(summaryText(result, false, origin)).toContain('note: a [2Jb');
});

test('a selector stands for a block with only nodes, and errors in a block keep their place', () => {
  const [short, long] = ['[node-1]', '{ nodes: node-1 }'].map(
    (value) => read(MEMBERS, `{ at: 5s, restart: ${value} }`).text.timeline,
  );
  expect(short).toEqual(long);
  expect(() => read(MEMBERS, '{ at: 5s, restart: { nodes: node-1, adress: new } }')).toThrow(
    'unknown key "adress"; write one of nodes, address, disk',
  );
  expect(() => read(MEMBERS, '{ at: 5s, restart: { address: new } }')).toThrow('restart.nodes');
  expect(() => read(MEMBERS, '{ at: 5s, restart: 3 }')).toThrow('a block with "nodes"');
});

test('a crash that nobody detected has no duration', async () => {
  const result = await run(
    `${MEMBERS}, assert: [detection max < 1m]`,
    '{ at: 5s, restart: node-1 }',
  );
  expect(result.verdicts[0]?.found).toBe('nothing was measured; 3 of 3 never finished');
  expect(summaryText(result)).toContain('detection of crashes: 3 of 3 never finished\n');
  expect(runHtml(result)).not.toContain('<td>0ms</td>');
});

describe('an empty ring', () => {
  const EMPTY = 'product: pyroscope, nodes: [{ count: 2, component: distributor }]';

  test.each([
    'oldest heartbeat age < 1s',
    'unhealthy instances == 0',
    'lookups agree',
    'lookups agree within 9s after 5s',
  ])('fails %s', async (assertion) => {
    const { verdicts } = await run(`${EMPTY}, assert: [${assertion}]`, '');
    expect(verdicts).toMatchObject([
      { held: false, found: expect.stringMatching(/no instance|no live node/) },
    ]);
  });

  test('is a result once its last instance is gone, but has no heartbeat age then', async () => {
    const world = `product: pyroscope, nodes: [{ component: distributor }, { name: i, component: ingester }],
      assert: [instances == 0, unhealthy instances == 0, unhealthy instances in ingester == 0 within 5s after heal,
        lookups agree, oldest heartbeat age < 20s, oldest heartbeat age < 20s after 20s]`;
    const { verdicts } = await run(world, '{ at: 10s, kill: i }, { at: 15s, forget: i }');
    expect(verdicts.map(({ held }) => held)).toEqual([true, true, true, true, true, false]);
  });

  test('fails nothing while it fills', async () => {
    const world = `product: pyroscope, nodes: [{ component: distributor }, { name: i, component: ingester, started: false }],
      assert: [instances == 0 at 5s, oldest heartbeat age < 20s, unhealthy instances == 0 throughout,
        unhealthy instances in ingester == 0 after 5s, unhealthy instances in ingester == 0 at 5s]`;
    const { verdicts } = await run(world, '{ at: 10s, start: i }');
    expect(verdicts.map(({ held }) => held)).toEqual([true, true, true, true, false]);
  });
});
