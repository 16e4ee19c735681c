import { describe, expect, test } from 'vitest';
import { OutageLog } from '../../src/checks/outages.ts';
import { PeriodLog, periodLines } from '../../src/checks/periods.ts';
import { readScenario, runScenario } from '../../src/index.ts';
import { runJson } from '../../src/report/json.ts';
import { runHtml } from '../../src/report/run-html.ts';
import { summaryText } from '../../src/report/summary.ts';

const run = (yaml, options = {}) =>
  runScenario(readScenario('s', `description: x\n${yaml}`), options);
const timelineOf = (result) =>
  JSON.parse(/id="timeline-data">(.*?)<\/script>/s.exec(runHtml(result))[1]);
const times = ({ periods }) => periods.map(({ fromMs, toMs }) => [fromMs / 1000, toMs / 1000]);

const THREE_OUTAGES = `product: pyroscope
nodes: [{ component: ingester, count: 3 }, { component: distributor }, { component: querier }]
duration: 1m
timeline:
  - { at: 10s, pause: node-0, for: 1s }
  - { at: 20s, pause: node-1, for: 10s }
  - { at: 25s, pause: node-2, for: 2s }
  - { at: 55s, kill: node-2 }`;
const PERIODS = [
  [10, 11],
  [20, 30],
  [55, 60],
];

describe('a run with three outages', () => {
  test('gives each period, its length and its worst share, as JSON, text and HTML', async () => {
    const result = await run(`${THREE_OUTAGES}\nassert: [writes succeed after 5s]`);
    const [{ periods }] = JSON.parse(runJson(result)).verdicts;
    expect(periods).toMatchObject([
      { lengthMs: 1000, isOpen: false, worstShare: expect.closeTo(0.33, 0.7) },
      { lengthMs: 10_000, isOpen: false, worstShare: expect.closeTo(0.67, 0.7) },
      { lengthMs: 5000, isOpen: true },
    ]);
    expect(summaryText(result).split('\n').slice(0, 10)).toEqual(
      [
        /^failed: 0 of 1/,
        /^cause .*dead entry for node-2/,
        /^remedy .*ring forget node-2/,
        /^cause .*replication factor 1/,
        /^remedy .*replication_factor=3/,
        /^FAILED writes succeed after 5s/,
        /^ +10s to 11s \(1s\), up to \d\d%: on node-3/,
        /^ +20s to 30s \(10s\), up to \d\d%/,
        /^ +55s to 60s \(5s, not over\)/,
        /^outages of queries/,
      ].map((line) => expect.stringMatching(line)),
    );
    expect(times(timelineOf(result).checks[0])).toEqual(PERIODS);
  });

  test('gives an assertion only the periods of its own time', async () => {
    const { verdicts } = await run(
      `${THREE_OUTAGES}\nassert: [writes succeed between 15s and 28s, queries succeed at 22s, live nodes == 5 after 5s]`,
    );
    expect(verdicts.map(times)).toEqual([[[20, 28]], [[20, 30]], PERIODS]);
    expect(verdicts[2].periods[1].worst).toBe('3');
    expect(periodLines(verdicts[2], 2)[1]).toMatch(/: the worst value was 3$/);
  });

  test('has a lane for writes and one for queries without any assertion', async () => {
    const { outages } = timelineOf(await run(THREE_OUTAGES));
    expect(outages.map((lane) => [lane.name, times(lane)])).toEqual([
      ['Writes', PERIODS],
      ['Queries', PERIODS],
    ]);
  });
});

test('nodes that serve no requests have no outages', async () => {
  const { outages } = await run(
    'product: mimir\nnodes: [{ component: compactor, count: 2 }]\nduration: 10s',
  );
  expect(outages).toEqual({});
});

test('an ingester that joins a new cluster late is no outage', async () => {
  const { outages } = await run(`product: tempo
config: { ingester: { lifecycler: { ring: { replication_factor: 3 }, tokens_file_path: tokens } } }
nodes:
  - { name: ingester, component: ingester, count: 3, zones: [zone-a, zone-b, zone-c] }
  - { name: distributor-0, component: distributor, zone: zone-a }
  - { name: querier-0, component: querier, zone: zone-a }
  - { name: query-frontend-0, component: query-frontend, zone: zone-a }
  - { name: compactor-0, component: compactor, zone: zone-a }
duration: 70s
timeline: [{ at: 65s, kill: distributor-0 }]`);
  expect(times(outages.writes)).toEqual([[65, 70]]);
});

test.each([
  ['1s', '{ at: 10s, link: { latency: 40ms } }', []],
  ['15s', '{ at: 10s, link: { latency: 40ms } }', []],
  ['1s', '{ at: 10s, pause: all, for: 20s }', [[1, expect.toSatisfy((s) => s >= 30)]]],
])(
  'the cold start of ml-servers is an outage only if a fault prolongs it: every %s, %s',
  async (sample, fault, periods) => {
    const { outages } = await run(
      `nodes: 3\nduration: 1m\nsample: ${sample}\ntimeline: [${fault}]`,
    );
    expect(times(outages.writes)).toEqual(periods);
  },
);

test.each([
  'product: ml-server',
  'start: { spread: 40s }\nconfig: { ring: { replication_factor: 3 } }',
])('a cold start is no outage with %s', async (line) => {
  const { outages } = await run(
    `${line}\nnodes: 3\nduration: 2m\ntimeline: [{ at: 10s, link: { latency: 40ms } }]`,
  );
  expect(times(outages.writes)).toEqual([]);
});

test("an early outage of a product counts if only the nodes' groups name the product", async () => {
  const { outages } = await run(`nodes:
  - { product: pyroscope, component: ingester, count: 3 }
  - { product: pyroscope, component: distributor }
duration: 1m
timeline: [{ at: 10s, pause: node-0, for: 2s }]`);
  expect(times(outages.writes)).toContainEqual([10, 12]);
});

test('failures count if a fault that began at the start ends just before the first success', () => {
  const log = new OutageLog(0);
  log.see('writes', 15_000, { share: 1, reason: 'paused' }, { hadFault: false, isForming: true });
  log.see('writes', 40_000, undefined, { hadFault: true, isForming: false });
  expect(times(log.result().writes)).toEqual([[15, 40]]);
});

test('periods beyond the first thousand are counted', () => {
  const log = new PeriodLog();
  for (let ms = 0; ms < 2010; ms++) log.see(ms, ms % 2 === 0 ? { rank: 0 } : undefined);
  expect(log.result().periods).toHaveLength(1000);
  expect(periodLines(log.result(), 1)).toEqual(['0ms to 1ms (1ms)', 'and 1,004 more periods']);
});

test('an idle run prints what it does not model only if asked', async () => {
  const result = await run('product: pyroscope\nnodes: 3\nduration: 20s\nassert: [writes succeed]');
  expect(summaryText(result)).not.toMatch(/not modelled|outages/);
  expect(summaryText(result, true)).toMatch(/not modelled: object storage/);
});

test('byte counts do not depend on the assertions', async () => {
  const nodes =
    '[{ component: compactor, count: 2 }, { component: querier, count: 48, started: false }]';
  const bytesWith = async (assertion) => {
    const result = await run(
      `product: mimir\nnodes: ${nodes}\nduration: 10s\nassert: [${assertion}]`,
    );
    return result.nodes.map(({ traffic }) => traffic);
  };
  expect(await bytesWith('deaths == 0')).toEqual(await bytesWith('bytes per node < 1MB/s'));
});
