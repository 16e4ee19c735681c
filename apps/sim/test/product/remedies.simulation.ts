import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { readScenario, runScenario } from '../../src/index.ts';
import { runHtml } from '../../src/report/run-html.ts';
import { summaryText } from '../../src/report/summary.ts';
import { scenarioText } from '../../src/studies/init/scenario-text.ts';

const run = (scenario, set = []) =>
  runScenario(
    readScenario('s', stringify({ description: 'x', product: 'pyroscope', ...scenario }), { set }),
  );

/** Does what the printed remedies say, and nothing else. */
function follow(scenario, text) {
  const all = (pattern) => [...text.matchAll(pattern)].map(([, found]) => found);
  const changes = all(/give its group (\{.*?\})/g).map((one) => parse(one));
  const nodes = scenario.nodes.map((group) => ({
    ...group,
    ...changes.find(({ name }) => name === group.name.replace(/-0$/, '')),
  }));
  const timeline = [
    ...scenario.timeline,
    ...all(/In the scenario's timeline: (.*)/g).map((one) => parse(one)),
  ];
  return run({ ...scenario, nodes, timeline }, all(/(?<=^try .*)--set (\S+)/gm));
}

const group = (component, count) => ({ name: component, component, count, zones: ['a', 'b', 'c'] });
const v1 = [group('distributor', 2), group('querier', 2), group('ingester', 3)];
const REPLICATED = { 'distributor.replication-factor': 3 };
const SLOW = { gossip_interval: '5s', gossip_nodes: 1, retransmit_factor: 1 };
const LOST_ZONE = {
  duration: '3m',
  timeline: [{ at: '80s', kill: 'zone a', for: '20s' }],
  assert: ['writes succeed after 75s', 'queries succeed after 75s'],
};
const SINGLE = { ...LOST_ZONE, behind_service: true, nodes: [group('all', 1)] };

test.each([
  [
    'no rejoin',
    {
      nodes: v1,
      duration: '8m',
      timeline: [{ at: '30s', partition: ['zone c', 'rest'], for: '4m' }],
      assert: ['all views equal within 2m after heal', 'writes succeed at end'],
    },
    [/stays split/],
  ],
  [
    'a dead entry',
    {
      behind_service: true,
      config: REPLICATED,
      nodes: [group('all', 4)],
      duration: '3m',
      timeline: [
        { at: '30s', kill: 'all-3' },
        { at: '100s', stop: 'all-0', for: '1s' },
        { at: '110s', stop: ['all-1', 'all-2'], for: '1s' },
      ],
      assert: ['writes succeed at end'],
    },
    [/dead entry for all-3,/],
  ],
  [
    'the scenario that init writes for one pod',
    parse(
      scenarioText({
        product: 'pyroscope',
        isBehindService: true,
        settings: { 'storage.backend': '' },
        pods: [{ component: 'all', zone: '', workload: { name: 'p', settings: {} } }],
        notes: [],
      }),
    ),
    [/binary has one replica/, /ingester ring/],
  ],
  [
    'a replication factor above the pod count',
    {
      ...SINGLE,
      config: { ...REPLICATED, 'storage.backend': '' },
      assert: ['writes succeed at end'],
    },
    [/ingester ring has replication factor 3 but only 1 instance,/],
  ],
  [
    'slow gossip',
    {
      nodes: v1,
      config: { memberlist: SLOW },
      duration: '3m',
      timeline: [],
      assert: ['oldest heartbeat age < 20s after 30s'],
    },
    [/Gossip is too slow: .* with a period of 5s/],
  ],
  ['factor 1', { ...LOST_ZONE, nodes: v1 }, [/ingester ring has replication factor 1/]],
  [
    'one distributor',
    { ...LOST_ZONE, config: REPLICATED, nodes: v1.with(0, group('distributor', 1)) },
    [/distributor has one replica/],
  ],
  ['a single binary of v1', SINGLE, [/binary has one replica/, /ingester ring/, /gateway ring/]],
  [
    'a single binary of v2',
    { ...SINGLE, config: { architecture_storage: 'v2' } },
    [/binary has one replica/],
  ],
])('the remedy for %s follows the result, and cures the scenario', async (_, scenario, causes) => {
  const result = await run(scenario);
  expect(result.remedies.map(({ cause }) => cause)).toEqual(
    causes.map((one) => expect.stringMatching(one)),
  );
  expect(runHtml(result)).toContain(result.remedies[0].cause);
  const text = summaryText(result, false, { command: 'ml-sim run s', lines: [] });
  for (const [, setting] of text.matchAll(/--set (\S+)/g))
    expect(text).toContain(` pyroscope.structuredConfig.${setting}`);
  expect(text).toMatch(/^failed: .*\ncause {2}.*\nremedy /);
  const cured = await follow(scenario, text);
  expect([cured.verdicts.filter(({ held }) => !held), cured.remedies]).toEqual([[], undefined]);
});

test.each([
  ['an outage that no assertion is about', { assert: ['writes succeed at end', 'members == 99'] }],
  [
    'a heartbeat that a partition has made old',
    {
      config: { 'memberlist.gossip_nodes': 2 },
      timeline: [{ at: '80s', partition: ['zone a', 'rest'], for: '30s' }],
      assert: ['oldest heartbeat age < 20s after 30s'],
    },
  ],
  [
    'the loss of two zones',
    { config: REPLICATED, timeline: [{ at: '80s', kill: ['zone a', 'zone c'], for: '20s' }] },
  ],
])('%s gets no remedy', async (_, more) => {
  const { passed, remedies } = await run({ ...LOST_ZONE, nodes: v1, ...more });
  expect([passed, remedies]).toEqual([false, undefined]);
});
