import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { readScenario } from '../../src/index.ts';
import { formatResult, readResults } from '../../src/studies/lifeguard/results.ts';
import { drawPlan } from '../../src/swarm/plan.ts';
import { formatReplay, readReplay } from '../../src/swarm/replay.ts';
import { runPlan } from '../../src/swarm/run.ts';

// The files beside this test come from earlier releases. Do not update them.
const stored = (name: string) => readFileSync(new URL(name, import.meta.url), 'utf8');

describe('replay plans', () => {
  const { plan } = JSON.parse(stored('plan-v1.json'));
  const timelineOf = (fault: object) => {
    const faults = [{ atMs: 1000, forMs: 4500, ...fault }];
    return readReplay('p', JSON.stringify({ plan: { ...plan, faults } })).plan.timeline;
  };

  test('version 1 passes, and fails with a planted bug', async () => {
    const read = readReplay('p', stored('plan-v1.json')).plan;
    expect((await runPlan(read)).failure).toBeUndefined();
    expect((await runPlan(read, { canary: 'forgottenCut' })).failure).toBeDefined();
  });

  const node = 'main-0';
  const nodes = [node];
  const side = [node, 'main-1'];
  test.each([
    [
      { type: 'kill', node, address: 'new', disk: 'lost' },
      { restart: { nodes, address: 'new', disk: 'lost' } },
    ],
    [
      { type: 'stop', node },
      { stop: nodes, for: '0' },
    ],
    [
      { type: 'stop', node, forMs: 0 },
      { stop: nodes, for: undefined },
    ],
    [{ type: 'pause', node }, { pause: nodes }],
    [{ type: 'slow', node, turnMs: 7 }, { slow_cpu: { nodes, turn: '7ms' } }],
    [{ type: 'skew', node, byMs: -9 }, { clock_skew: { nodes, by: '-9ms' } }],
    [{ type: 'dns', node, fault: 'hang' }, { dns: { nodes, fault: 'hang' } }],
    [{ type: 'cut', shape: 'split', side }, { partition: [side, ['main-2']] }],
    [{ type: 'cut', shape: 'bridge', side }, { partition: [['main-1'], ['main-2']] }],
    [{ type: 'cut', shape: 'oneWay', side }, { block: { from: side, to: ['main-2'] } }],
  ])('version 1 keeps the fault %j', (fault, entry) => {
    expect(timelineOf(fault)).toEqual([{ at: '1000ms', for: '4500ms', ...entry }]);
  });

  test('a flapping link of version 1 keeps its last, shorter outage', () => {
    expect(timelineOf({ type: 'flap', side, everyMs: 1000 })).toMatchObject([
      { at: '1000ms', for: '1000ms', every: '2000ms', times: 2 },
      { at: '5000ms', for: '500ms' },
    ]);
  });

  test('version 2 is written with its number and read with or without it', () => {
    const replay = { plan: drawPlan(3) };
    expect(JSON.parse(formatReplay(replay)).version).toBe(2);
    expect(readReplay('p', formatReplay(replay))).toEqual(replay);
    expect(readReplay('p', JSON.stringify(replay))).toEqual(replay);
  });
});

test('Lifeguard results with and without a version share a file', () => {
  const old = stored('lifeguard.jsonl');
  const results = old
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const added = results.map(formatResult).join('');
  expect(added).toMatch(/^{"version":1,/);
  expect(readResults('r', `${old}\r\n${added}`)).toEqual([...results, ...results]);
});

test('scenarios of the first release open', () => {
  expect(readScenario('s', stored('scenario.yaml')).text.timeline).toHaveLength(1);
  const { text, config } = readScenario(
    's',
    `{ description: d, nodes: 2, duration: 1s, network: { loss: 1 },
    config: { server: { http_listen_port: 80, log_level: warn }, metrics: { namespace: x } } }`,
  );
  expect([text.network.loss, config.server.httpListenPort]).toEqual([1, 80]);
});

test.each([readReplay, readResults, readScenario])('%o refuses a newer file', (read) => {
  expect(() => read('f', '{"version":99,"more":1}')).toThrow(
    /version 99 is from a newer release.*upgrade ml-sim$/,
  );
  expect(() => read('f', '{"version":"x"}')).toThrow('"x" is not a format version');
});
