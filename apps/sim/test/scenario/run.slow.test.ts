import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { type RunResult, readScenario, runScenario } from '../../src/index.ts';
import { runJson } from '../../src/report/json.ts';
import { summaryText } from '../../src/report/summary.ts';

async function run(yaml: string, seed = 1): Promise<RunResult> {
  return await runScenario(readScenario('test', yaml, { seed }));
}

const HEAD = 'description: a test\nmode: membership\ngossip: {preset: lan}\n';

describe('a run', () => {
  const yaml = `${HEAD}nodes: 6\nduration: 30s\ntimeline:\n  - {at: 5s, kill: random 1, for: 15s}\n`;

  test('is the same for the same seed and differs for another', async () => {
    const [a, b, c] = [await run(yaml), await run(yaml), await run(yaml, 2)];
    expect(b).toEqual(a);
    expect(c.traceSha256).not.toBe(a.traceSha256);
  });

  test.each([
    'duration: 3.0000001s',
    'duration: 30s\nsample: 100.1ms',
    'duration: 3s\ntimeline: [{at: 1.0000001s, kill: random 1}]',
    'duration: 3s\nassert: [members == 2 at 2.0000001s]',
    'duration: 5s\ntimeline: [{at: 1s, kill: random 1, for: 1s}]\nassert: [members > 0 within 1.0000001s after heal]',
  ])('ends, although a time is between two ticks of its clock: %j', async (times) => {
    let turns = 0;
    const result = await runScenario(readScenario('test', `${HEAD}nodes: 2\n${times}\n`), {
      onProgress: () => expect(++turns).toBeLessThan(1000),
    });
    expect(result.passed).toBe(true);
  });

  test('ends its summary with the hash of its trace', async () => {
    const result = await run(yaml);
    expect(summaryText(result)).toMatch(/\ntrace sha256 [0-9a-f]{64}\n$/);
    expect(JSON.parse(runJson(result))).toMatchObject({ traceSha256: result.traceSha256 });
  });

  test('fails when an assertion does not hold, and prints the measured value', async () => {
    const result = await run(`${yaml}assert:\n  - members == 9\n  - deaths >= 0\n`);
    expect(result.passed).toBe(false);
    expect(result.verdicts).toMatchObject([{ held: false, found: '6 at 30s' }, { held: true }]);
  });

  test('that is interrupted has a result, which has not passed', async () => {
    const controller = new AbortController();
    const result = await runScenario(readScenario('test', yaml), {
      signal: controller.signal,
      onProgress: ({ nowMs }) => {
        if (nowMs >= 10_000) controller.abort();
      },
    });
    expect(result).toMatchObject({ interrupted: true, passed: false });
    expect(result.samples.length).toBeGreaterThan(5);
  });

  test('is refused when its timeline names a node before it is added', async () => {
    const bad = `${HEAD}nodes: 2\nduration: 9s\ntimeline:\n  - {at: 1s, kill: node-2}\n  - {at: 2s, scale: {add: 1}}\n`;
    await expect(run(bad)).rejects.toThrow(/no node is called "node-2"/);
  });
});

test.each([
  ['start: node-1', 'start node-1', 'node-1 is up'],
  ['kill: node-2', 'kill node-2', 'node-2 is down'],
  ['resume: all', 'resume all', 'no node is in the right state'],
  ['rolling_update: {nodes: node-2}', 'rolling_update', 'node-2 is down'],
  ['scale: {remove: 3}', 'scale', 'only 2 nodes are up'],
])('a run is refused when its timeline cannot happen: %s', async (entry, named, reason) => {
  const yaml = `${HEAD}nodes: 3\nduration: 20s\ntimeline:\n  - {at: 5s, kill: node-2}\n  - {at: 9s, ${entry}}\n`;
  const error = await run(yaml).catch(String);
  expect(error).toContain(`timeline.1 (9s ${named}`);
  expect(error).toContain(`cannot happen: ${reason}`);
});

test('a node that restarts at a new address is still behind the cut it was behind', async () => {
  const result = await run(`
description: x
mode: membership
gossip: {preset: lan}
nodes: [{count: 3, name: a, zone: a}, {count: 3, name: b, zone: b}]
duration: 90s
timeline:
  - {at: 10s, partition: [zone a, zone b]}
  - {at: 30s, restart: {nodes: b-1, address: new}}
assert: ["members <= 3 on all nodes"]
`);
  expect(result.verdicts).toMatchObject([{ held: true }]);
});

test('a rolling update with a zone cut off shows the deaths of that zone', async () => {
  const yaml = readFileSync(new URL('../../scenarios/rolling-update.yaml', import.meta.url), 'utf8')
    .replace('nodes: 6', 'nodes: [{count: 3, name: a, zone: a}, {count: 3, name: b, zone: b}]')
    .replace('timeline:', 'timeline:\n  - {at: 55s, partition: [zone b, rest]}');
  const result = await run(yaml);
  expect(result.passed).toBe(false);
  expect(result.verdicts[0]).toMatchObject({ text: 'deaths == 0', held: false });
});

describe('a report of a death is checked against what the scenario did', () => {
  test('a crashed member is rightly reported dead', async () => {
    const result = await run(
      `${HEAD}nodes: 8\nduration: 60s\ntimeline:\n  - {at: 10s, kill: node-3}\nassert: ["false deaths == 0", "deaths == 7", "detection max < 40s"]\n`,
    );
    expect(result.verdicts.filter(({ held }) => !held)).toEqual([]);
  });

  test('with the defaults of dskit, four survivors take a member for dead 20 s after the first suspicion', async () => {
    // Real processes with these defaults did the same, see measured.simulation.ts.
    const { events } = await run(
      'description: x\nnodes: 5\nduration: 90s\nconfig: {ring: {num_tokens: 8}}\ntimeline:\n  - {at: 30s, kill: node-3}\n',
    );
    const timesOf = (type: string): readonly number[] =>
      events.flatMap(({ event }) => (event.type === type ? [event.atMs / 1000] : []));
    const deaths = timesOf('died');
    expect(deaths).toHaveLength(4);
    expect(Math.min(...deaths) - Math.min(...timesOf('suspected'))).toBeCloseTo(20, 1);
    expect(Math.max(...deaths) - Math.min(...deaths)).toBeLessThan(1);
  });

  test('a paused member is unreachable, not falsely dead', async () => {
    const result = await run(
      `${HEAD}nodes: 8\nduration: 90s\ntimeline:\n  - {at: 10s, pause: node-3, for: 30s}\n`,
    );
    expect(result.findings.totals.unreachableDeaths).toBeGreaterThan(0);
    expect(result.findings.totals.falseDeaths).toBe(0);
  });

  test('a slow member is falsely suspected', async () => {
    const result = await run(
      `${HEAD}nodes: 8\nduration: 90s\ntimeline:\n  - {at: 10s, slow_cpu: {nodes: node-3, turn: 600ms}, for: 60s}\n`,
    );
    expect(result.findings.totals.falseSuspicions).toBeGreaterThan(0);
  });
});

describe('the timeline', () => {
  test('can apply every action to full nodes', async () => {
    const result = await run(`
description: everything
nodes: [{count: 3, name: a, zone: z1}, {count: 3, name: b, zone: z2}]
duration: 4m
config: {ring: {num_tokens: 8, lifecycler: classic, heartbeat_timeout: 1m, replication_factor: 1, min_ready_duration: 1s}}
workload: {every: 5s}
timeline:
  - {at: 10s, restart: {nodes: a-1, address: new, disk: lost}}
  - {at: 20s, stop: a-2, for: 10s}
  - {at: 35s, clock_skew: {nodes: b-0, by: 30s}, for: 10s}
  - {at: 40s, block: {from: a-0, to: b-0}, for: 2s}
  - {at: 45s, link: {loss: 10%, latency: 20ms}, for: 5s}
  - {at: 46s, link: {zones: [z1, z2], latency: 30ms}, for: 5s, every: 10s, times: 2}
  - {at: 47s, link: {nodes: b-1, loss: 5%}, for: 5s}
  - {at: 50s, dns: {fault: selfOnly, nodes: zone z1}, for: 5s}
  - {at: 60s, ip_reuse: {of: b-2, name: c, cluster: other, config: {memberlist: {cluster_label: other}}}}
  - {at: 70s, scale: {add: 2, remove: 1, zone: z2}}
  - {at: 80s, config: {nodes: a-0, set: {memberlist: {gossip_nodes: 2}}}}
  - {at: 90s, rolling_update: {nodes: [b-0, b-1], pause: 5s}}
  - {at: 110s, pause: random 1, for: 3s}
  - {at: 120s, note: done}
assert:
  - cas failures == 0
  - start failures == 0
`);
    expect(result.verdicts.filter(({ held }) => !held)).toEqual([]);
    const notes = result.events.filter(({ event }) => event.type === 'note');
    expect(notes.length).toBeGreaterThanOrEqual(22);
    expect(result.findings.propagation.count).toBeGreaterThan(50);
  });
});

describe('full nodes', () => {
  const yaml = `
description: readiness, forgetting and competing writes
nodes: 3
duration: 75s
config: {ring: {lifecycler: classic, num_tokens: 4, heartbeat_timeout: 10s}}
workload: {every: 2s, writers: 2, burst: 4, until: 40s}
timeline:
  - {at: 45s, kill: node-2}
  - {at: 65s, forget: {instances: node-2, by: node-1}}
  - {at: 66s, forget: {instances: node-2}}
assert:
  - ready nodes == 0 at 1s
  - ready nodes == 3 at 40s
  - time to ready max < 40s
  - unhealthy instances == 1 at 64s
  - unhealthy instances == 0
  - instances == 2
  - strangers == 0
  - writes >= 80
  - lost writes == 0
  - unseen writes == 0
  - queued changes < 100
  - remembered members <= 3
  - errors logged == 0
`;

  test('report when they are ready, can be forgotten by hand, and lose no competing write', async () => {
    const result = await run(yaml);
    expect(result.verdicts.filter(({ held }) => !held)).toMatchObject([
      { found: expect.stringMatching(/^timeline.2 .*had no ring entry/) },
    ]);
    const notes = result.events.flatMap(({ event }) => (event.type === 'note' ? [event.text] : []));
    expect(notes).toContainEqual(expect.stringMatching(/^node-0 could not forget node-2: /));
  });
});
