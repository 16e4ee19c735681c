import { gossipPortOf } from '@ml/gossip/internal';
import { describe, expect, test } from 'vitest';
import { NO_CONNECTION } from '../../src/watch/ready-probe.ts';
import { SERIES_STEP_MS } from '../../src/watch/series.ts';
import { verdictOf } from '../../web/model/verdict.ts';
import { ChartV2, type Phase, v2Config } from '../support/chart-v2.ts';
import { many, ProductCluster, pyroscope, SEGMENT_WRITERS } from '../support/product-cluster.ts';

async function after(chart: ChartV2, phase: Phase, ...ids: string[]) {
  for (const id of ids) await chart.set(id, phase);
  await chart.cluster.runFor(6000);
  return verdictOf(await chart.cluster.view());
}
const codes = async (chart: ChartV2, ...ids: string[]) =>
  (await Promise.all(ids.map((id) => chart.gate(id)))).map(({ code }) => code);

describe('the metastore', () => {
  test('is degraded without one voter, and fails queries without a quorum', async () => {
    await using chart = await ChartV2.install();
    const { cluster } = chart;
    expect((await after(chart, 'ready')).word).toBe('Checked parts healthy');
    expect(await codes(chart, 'metastore-0', 'metastore-7')).toEqual([0, 1]);
    expect((await after(chart, 'crashed', 'metastore-2')).headline).toBe(
      '2 of 3 metastore pods are ready',
    );
    expect(await codes(chart, 'metastore-0', 'metastore-2')).toEqual([3, 0]);
    await chart.set('metastore-1', 'crashed');
    expect(
      await codes(
        chart,
        'segment-writer-0',
        'query-backend-0',
        'compaction-worker-0',
        'metastore-1',
      ),
    ).toEqual([3, 3, 3, 0]);
    await cluster.observe();
    expect((await after(chart, 'ready')).headline).toBe('Queries fail');
    expect(
      cluster.observer.metrics.value('ml_product_failing_ratio', {
        path: 'queries',
        name: 'metastore',
      }),
    ).toBe(1);
    expect(await cluster.cli('ring show')).toMatchObject({
      code: 3,
      text: expect.stringMatching(
        /Get metastore-1, metastore-2 running.*metastore-1 does not answer/s,
      ),
    });
  });

  test('keeps the gate closed for the remaining voters during an election', async () => {
    await using chart = await ChartV2.install();
    await chart.set('metastore-0', 'pending');
    chart.cluster.askPod = () => 503;
    expect(await codes(chart, 'metastore-0', 'metastore-1', 'admin-segment-writer-9')).toEqual([
      0, 3, 1,
    ]);
  });

  test('fails writes too without the dead-letter queue', async () => {
    await using chart = await ChartV2.install(
      {},
      { segment_writer: { metadata_dlq_enabled: false } },
    );
    expect((await after(chart, 'pending', 'metastore-1', 'metastore-2')).headline).toBe(
      'All writes and all queries fail',
    );
  });

  test('counts voters that DNS does not list, and those that are not ready yet', async () => {
    await using chart = await ChartV2.install({ metastore: 5 });
    await after(chart, 'pending', 'metastore-3', 'metastore-4');
    await chart.cluster.observe();
    await after(chart, 'ready');
    expect(await codes(chart, 'metastore-0', 'metastore-4')).toEqual([3, 0]);
    await chart.set('metastore-0', 'starting');
    expect(await codes(chart, 'metastore-0')).toEqual([3]);
  });
});

test('queries need one query backend', async () => {
  await using chart = await ChartV2.install();
  expect((await after(chart, 'pending', 'query-backend-0')).word).toBe('Checked parts healthy');
  expect(await codes(chart, 'query-backend-1')).toEqual([3]);
  expect((await after(chart, 'crashed', 'query-backend-1')).headline).toBe('Queries fail');
});

test.each([
  ['a network policy', {}, (cluster) => Object.assign(cluster, { askPod: () => NO_CONNECTION })],
  ['a wrong port', {}, (cluster) => Object.assign(cluster, { askPod: () => 'ECONNREFUSED' })],
  [
    'failing DNS',
    {},
    (cluster) => cluster.sim.zone.fail('_grpc._tcp.metastore.svc.test', 'servfail'),
  ],
  ['no address', { metastore: { address: 'localhost:9095' } }, () => {}],
])('with %s the verdict is unknown, and the gate cannot tell', async (_, more, breakIt) => {
  await using chart = await ChartV2.install({}, more);
  breakIt(chart.cluster);
  await chart.cluster.observe();
  expect((await after(chart, 'ready')).headline).toBe('It is unknown whether queries work');
  expect(await codes(chart, 'metastore-0', 'segment-writer-0')).toEqual([4, 0]);
  expect(chart.cluster.observer.metrics.value('ml_product_unchecked', { name: 'metastore' })).toBe(
    1,
  );
});

test('a write tries only six segment writers, until the dead ones time out', async () => {
  await using chart = await ChartV2.install({ 'segment-writer': 8 });
  const { cluster } = chart;
  expect((await cluster.view()).spare).toBe(5);
  const shares = [];
  for (const { id } of many('segment-writer', 7)) {
    const { name } = cluster.process(id).node.kv;
    await chart.set(id, 'crashed');
    gossipPortOf(cluster.observer.kv.memberlist).declareDead(name);
    shares.push((await cluster.view()).product.writes.failing);
  }
  // Of the 28 ways to pick six of eight, one has only dead ones, and then seven do.
  expect(shares).toEqual([0, 0, 0, 0, 0, expect.closeTo(1 / 28, 6), 7 / 28]);
  await cluster.runFor(65_000);
  expect((await cluster.view()).product.writes.state).toBe('work');
});

test('after a scale-down of segment writers, the command that the gate names opens it', async () => {
  await using chart = await ChartV2.install();
  await after(chart, 'pending', 'segment-writer-2');
  const { code, text } = await chart.gate('segment-writer-0');
  expect([code, /wait/i.test(text)]).toEqual([3, false]);
  await chart.cluster.cli(/ring forget [\w -]+/.exec(text)[0]);
  expect(await codes(chart, 'segment-writer-0')).toEqual([0]);
});

test.each([
  [{ architecture_storage: 'v1-v2-dual' }, 'fail'],
  [
    {
      architecture_storage: undefined,
      limits: { write_path: 'segment-writer', enable_query_backend_from: '2026-01-01T00:00:00Z' },
    },
    'fail',
  ],
  [
    {
      architecture_storage: undefined,
      limits: { write_path: 'segment-writer', enable_query_backend_from: '0001-01-01T00:00:00Z' },
    },
    'work',
  ],
  [{}, 'work'],
])('with %j, queries %s without the v1 components', async (more, state) => {
  await using chart = await ChartV2.install({}, more);
  await chart.cluster.start([{ id: 'querier-0' }], []);
  await chart.cluster.runFor(3000);
  await chart.cluster.stop('querier-0', { unregisters: true });
  await chart.cluster.runFor(3000);
  expect((await chart.cluster.view()).product).toMatchObject({
    writes: { state: 'work' },
    queries: { state },
  });
});

test('a single binary is its own metastore and query backend', async () => {
  await using cluster = await ProductCluster.open(v2Config('all'), SEGMENT_WRITERS);
  await cluster.start([{ id: 'pyroscope-0' }]);
  await cluster.observe();
  await cluster.runFor(6000);
  expect((await cluster.view()).product.queries.state).toBe('work');
});

test.each(['query-frontend', 'host'])(
  'the only query-frontend, named %s-0, is not safe to restart',
  async (name) => {
    await using cluster = await ProductCluster.open(pyroscope());
    const ring = 'collectors/overrides-exporter';
    const gate = async (more = '') =>
      (await cluster.cli(`ring wait --timeout=0s --safe-to-restart ${name}-0${more}`)).code;
    await cluster.start(many('ingester', 3));
    await cluster.start([{ id: `${name}-0` }], [ring]);
    await cluster.observe();
    await cluster.runFor(6000);
    expect([await gate(), await gate(` --ring=${ring}`)]).toEqual([3, 3]);
    expect((await cluster.view(ring)).safeToRestart.instances).toBe(0);
    await cluster.start([{ id: `${name}-1` }], [ring]);
    await cluster.runFor(3000);
    expect(await gate()).toBe(0);
  },
);

describe('what is unchecked', () => {
  test('stands beside the green verdict', async () => {
    await using chart = await ChartV2.install();
    expect(await after(chart, 'ready')).toMatchObject({
      word: 'Checked parts healthy',
      unchecked: 'object storage',
    });
  });

  test('passes the gate only on request', async () => {
    await using chart = await ChartV2.install();
    await after(chart, 'crashed', 'compaction-worker-1');
    const gate = (more = '') => chart.gate('compaction-worker-0', more);
    expect(await gate()).toMatchObject({ code: 4, text: expect.stringContaining('--skip-ready') });
    expect((await gate(' --skip-ready')).code).toBe(0);
    expect((await gate(' --skip-ready --replicas=2')).code).toBe(4);
  });

  test('is named when the gate opens for another component', async () => {
    await using chart = await ChartV2.install({}, { metastore: { address: 'localhost:9095' } });
    expect((await chart.gate('segment-writer-0')).text).toContain('Not checked: metastore.');
  });

  test('leaves queries unknown if dual storage shows no ingester', async () => {
    await using chart = await ChartV2.install({}, { architecture_storage: 'v1-v2-dual' });
    const { cluster } = chart;
    await cluster.start([{ id: 'querier-0' }], []);
    await cluster.start(many('store-gateway', 3), ['collectors/store-gateway']);
    expect((await after(chart, 'ready')).headline).toBe('It is unknown whether queries work');
    await cluster.start(many('ingester', 3), ['collectors/ring']);
    await cluster.runFor(SERIES_STEP_MS);
    expect((await after(chart, 'ready')).tone).toBe('ok');
  });

  test('leaves queries unknown if they may need the metastore', async () => {
    const limits = {
      write_path: 'combined',
      write_path_ingester_weight: 0.5,
      write_path_segment_writer_weight: 1,
    };
    await using chart = await ChartV2.install({}, { architecture_storage: undefined, limits });
    const { cluster } = chart;
    await cluster.start([{ id: 'querier-0' }], []);
    await cluster.start(many('store-gateway', 3), ['collectors/store-gateway']);
    await cluster.start(many('ingester', 3), ['collectors/ring']);
    await after(chart, 'crashed', 'metastore-0', 'metastore-1');
    expect((await cluster.view()).product.queries.state).toBe('unknown');
  });
});
