import { portOf } from '@ml/kv/internal';
import { describe, expect, test } from 'vitest';
import { verdictsSchema } from '../../src/contract/schema/history.ts';
import { HANGS, NO_CONNECTION, PROBE_MS } from '../../src/watch/ready-probe.ts';
import { lastOutage, stepsOf } from '../../web/model/paths.ts';
import { verdictOf } from '../../web/model/verdict.ts';
import { ChartV2, v2Config } from '../support/chart-v2.ts';
import {
  DISTRIBUTORS,
  many,
  ProductCluster,
  pyroscope,
  SEGMENT_WRITERS,
} from '../support/product-cluster.ts';

const states = async (cluster: ProductCluster) => {
  const { writes, queries } = (await cluster.view()).product;
  return `${writes.state} ${queries.state}`;
};
const get = async (cluster: ProductCluster, path: string) =>
  (await cluster.app.inject(`/api/v1${path}`)).json();

async function singleBinary(answer?: number | string, flags: string[] = []) {
  const cluster = await ProductCluster.open(v2Config('all'), SEGMENT_WRITERS);
  await cluster.start([{ id: 'pyroscope-0' }], [SEGMENT_WRITERS, DISTRIBUTORS]);
  cluster.process('pyroscope-0').answer = answer;
  await cluster.observe({ flags: ['-product.behind-service=true', ...flags] });
  await cluster.runFor(8000);
  return cluster;
}

/** Pyroscope v1 at replication factor 1. */
async function classic() {
  const cluster = await ProductCluster.open(pyroscope().replace('factor: 3', 'factor: 1'));
  await cluster.start(many('ingester', 3));
  await cluster.start(many('distributor', 2), [DISTRIBUTORS]);
  await cluster.observe();
  await cluster.runFor(8000);
  return cluster;
}

describe('a single binary behind a Service', () => {
  test.each([HANGS, 503])('fails both paths within 10 s of %s, and recovers', async (answer) => {
    await using cluster = await singleBinary();
    expect(await states(cluster)).toBe('work work');
    cluster.process('pyroscope-0').answer = answer;
    await cluster.runFor(10_000);
    expect(await states(cluster)).toBe('fail fail');
    expect((await cluster.cli('ring show')).code).toBe(3);
    cluster.process('pyroscope-0').answer = undefined;
    await cluster.runFor(8000);
    expect(await states(cluster)).toBe('work work');
  });

  test('fails if it says 503 from the start, and never counted as working', async () => {
    await using cluster = await singleBinary(503);
    const { queries } = await get(cluster, '/verdicts');
    expect(queries.map(({ state }) => state)).toEqual(['fail']);
  });

  test.each([HANGS, NO_CONNECTION, 'ECONNREFUSED', 404, 302])(
    'is judged by gossip if it always said %s, with a note',
    async (answer) => {
      await using cluster = await singleBinary(answer);
      const { code, text } = await cluster.cli('ring show');
      expect([code, await states(cluster)]).toEqual([0, 'work work']);
      expect(text).toMatch(/cannot ask \/ready of one pod.*pyroscope-0.*-product\.http-port/);
      expect(text).toContain('readiness of instances');
    },
  );

  test('has one outage through a restart, until the new process is ready', async () => {
    await using cluster = await singleBinary();
    await cluster.stop('pyroscope-0', { unregisters: false });
    await cluster.runFor(10_000);
    const starting = cluster.start([{ id: 'pyroscope-0' }], [SEGMENT_WRITERS, DISTRIBUTORS]);
    cluster.process('pyroscope-0').answer = 503;
    await starting;
    await cluster.runFor(30_000);
    expect(await states(cluster)).toBe('fail fail');
    cluster.process('pyroscope-0').answer = undefined;
    await cluster.runFor(7000);
    for (const periods of Object.values(await get(cluster, '/verdicts')))
      expect(periods.map(({ state }) => state).join()).toMatch(/^work(,fail)+,work$/);
  });

  test('is not asked with -product.probe-ready=false', async () => {
    await using cluster = await singleBinary(503, ['-product.probe-ready=false']);
    expect([cluster.probed, await states(cluster)]).toEqual([[], 'work work']);
  });

  test('survives one lost request', async () => {
    await using cluster = await singleBinary();
    const answers = ['ECONNRESET'];
    Object.defineProperty(cluster.process('pyroscope-0'), 'answer', { get: () => answers[0] });
    const { push } = cluster.probed;
    let asked = 0;
    cluster.probed.push = (url) => {
      if (url.includes(cluster.process('pyroscope-0').node.ip) && asked++ > 0) answers.pop();
      return push.call(cluster.probed, url);
    };
    await cluster.runFor(20_000);
    expect(asked).toBeGreaterThan(3);
    expect((await get(cluster, '/verdicts')).writes).toHaveLength(1);
  });
});

describe('a ring', () => {
  test.each([503, HANGS])('takes writes at an ACTIVE ingester that says %s', async (answer) => {
    await using cluster = await classic();
    cluster.process('ingester-0').answer = answer;
    await cluster.runFor(20_000);
    expect(await states(cluster)).toBe('work work');
    expect(verdictOf(await cluster.view()).headline).toBe('2 of 3 ingester pods are ready');
  });

  test.each(['ECONNREFUSED', NO_CONNECTION])('counts a crash within 10 s (%s)', async (answer) => {
    await using cluster = await classic();
    cluster.crash('ingester-0');
    cluster.process('ingester-0').answer = answer;
    await cluster.runFor(10_000);
    expect(await states(cluster)).toBe('fail fail');
    expect((await cluster.view()).issues).toMatchObject([{ kind: 'gone', ids: ['ingester-0'] }]);
    await expect(cluster.cli('ring forget ingester-0')).rejects.toThrow('Nothing was forgotten');
  });

  test.each(['ECONNREFUSED', NO_CONNECTION])(
    'never counts an instance as down whose port closes (%s) while it runs',
    async (answer) => {
      await using cluster = await classic();
      cluster.process('ingester-0').answer = answer;
      for (let ms = 0; ms < 20_000; ms += 250) {
        await cluster.runFor(250);
        expect(await states(cluster)).not.toContain('fail');
      }
      expect((await get(cluster, '/verdicts')).writes).toMatchObject([
        { state: 'work' },
        { state: 'unknown' },
      ]);
    },
  );

  test('counts an instance as down within 10 s that closes its port, stops its heartbeats and gossips on', async () => {
    await using cluster = await classic();
    Object.assign(cluster.process('ingester-0'), { answer: 'ECONNREFUSED', entry: undefined });
    await cluster.runFor(10_000);
    expect(await states(cluster)).toBe('fail fail');
  });

  test('does not rely on a crashed instance from its first refused probe on', async () => {
    await using cluster = await classic();
    cluster.crash('ingester-0');
    const { watch } = cluster.observer;
    const { name } = cluster.process('ingester-0').node.kv;
    while (watch.memberProbes.of(name).answer === 200) await cluster.runFor(100);
    const { product, issues } = await cluster.view();
    expect(product.unavailable).toMatchObject([{ id: 'ingester-0' }]);
    expect(issues).toMatchObject([{ kind: 'suspected', ids: ['ingester-0'] }]);
  });

  test('stops failing when a frozen instance answers again, before gossip readmits it', async () => {
    await using cluster = await classic();
    const process = cluster.process('ingester-0');
    process.answer = HANGS;
    cluster.sim.network.kill(process.node.ip);
    await cluster.runFor(45_000);
    expect(await states(cluster)).toBe('fail fail');
    process.answer = undefined;
    await cluster.runFor(8000);
    expect(await cluster.view()).toMatchObject({
      failingWrites: 0,
      ifDown: { ids: ['ingester-0'] },
    });
    // Gossip never confirms it, so another process has that IP.
    await cluster.runFor(100_000);
    cluster.probed.length = 0;
    await cluster.runFor(20_000);
    expect(cluster.probed.filter((url) => url.includes(`${process.node.ip}:`))).toEqual([]);
  });
});

test('only /ready of members is asked, once a period, and not after they have left', async () => {
  await using cluster = await classic();
  await cluster.stop('distributor-1', { unregisters: true });
  await cluster.runFor(2 * PROBE_MS);
  cluster.probed.length = 0;
  await cluster.runFor(4 * PROBE_MS);
  const ips = [
    '10.1.0.1',
    ...[...cluster.processes.values()].filter((one) => one.isRunning).map(({ node }) => node.ip),
  ];
  expect(cluster.probed.sort((a, b) => a.localeCompare(b))).toEqual(
    ips.flatMap((ip) => Array(4).fill(`http://${ip}:4040/ready`)),
  );
});

test('an outage stays in the journal and the history, with its cause and duration', async () => {
  await using chart = await ChartV2.install();
  const { cluster } = chart;
  for (const id of ['metastore-1', 'metastore-2']) await chart.set(id, 'crashed');
  await cluster.runFor(40_000);
  const failing = await cluster.view();
  expect(
    stepsOf(failing, failing.product, 'queries').map(
      ({ name, tone, summary }) => `${name} ${tone} ${summary}`,
    ),
  ).toEqual([
    'query-frontend ok 2 of 2 ready',
    'metastore bad 0 of 3 ready',
    'query-backend ok 2 of 2 ready',
    'object storage move not checked',
  ]);
  for (const id of ['metastore-1', 'metastore-2']) await chart.set(id, 'ready');
  await cluster.runFor(60_000);
  for (let i = 0; i < 2000; i++)
    portOf(cluster.observer.member.kv).journal.add({
      unixMs: failing.now + 50_000,
      kind: 'joined',
      subject: 'x',
      text: '',
    });
  const because = 'because Raft has no quorum, and 0 of 3 pods are ready \\(metastore\\)';
  expect((await get(cluster, '/journal?id=queries')).entries).toMatchObject([
    {
      kind: 'verdictWork',
      text: expect.stringMatching(`^Queries work. They failed for 40 s, ${because}.$`),
    },
    {
      kind: 'verdictFail',
      t: failing.product.queries.since,
      text: expect.stringMatching(`^Queries fail, ${because}`),
    },
  ]);
  const verdicts = verdictsSchema.parse(await get(cluster, '/verdicts'));
  expect(verdicts.writes.map(({ state }) => state)).toEqual(['work']);
  expect(verdicts.queries.map(({ state }) => state)).toEqual(['work', 'fail', 'work']);
  expect(lastOutage(verdicts, failing.now + 60_000)).toMatch(
    /queries failed for 40 s, because Raft/,
  );
  expect(
    (await get(cluster, `/verdicts?from=${failing.now}&to=${failing.now}`)).queries,
  ).toMatchObject([{ state: 'fail' }]);
  expect((await get(cluster, `/cluster?at=${failing.now}`)).product.queries.state).toBe('fail');
});

test('the gate judges a restarted pod by its new process, while the crashed one is still a member', async () => {
  await using cluster = await classic();
  await cluster.start(many('querier', 4), []);
  await cluster.runFor(10_000);
  for (const { id } of many('querier', 3)) cluster.crash(id);
  await cluster.start(many('querier', 3), []);
  for (let step = 0; step < 6; step++) {
    await cluster.runFor(6000);
    const { code, text } = await cluster.cli('ring wait --timeout=0s --safe-to-restart querier-3');
    expect(code, text).toBe(0);
  }
});

describe('the gate waits until a new pod is in use', () => {
  test('for query backends, unless told to skip that', async () => {
    await using chart = await ChartV2.install({ 'query-backend': 3 });
    const gate = (more = '') => chart.gate('query-backend-1', ` --replicas=3${more}`);
    await chart.cluster.runFor(35_000);
    expect((await gate()).code).toBe(0);
    await chart.set('query-backend-0', 'pending');
    await chart.set('query-backend-0', 'ready');
    await chart.cluster.runFor(29_000);
    expect(await gate()).toMatchObject({
      code: 3,
      text: expect.stringContaining('may not be in use yet'),
    });
    expect([(await gate(' --skip-ready')).code, (await gate(' --max-unavailable=2')).code]).toEqual(
      [0, 0],
    );
    await chart.cluster.runFor(12_000);
    expect((await gate()).code).toBe(0);
  });

  test.each([
    ['blocks_storage: {}', 'query-scheduler', [], 10],
    ['blocks_storage: {}\nfrontend_worker: { dns_lookup_duration: 1m }', 'query-scheduler', [], 60],
    ['schema_config: {}', 'query-frontend', [], 10],
    ['usage_report: {}\ningester: {}', 'query-frontend', [], 10],
    [pyroscope(), 'query-scheduler', ['collectors/query-scheduler'], 10],
  ])('with %j, for a %s', async (config, component, keys, lookupS) => {
    await using cluster = await ProductCluster.open(config);
    await cluster.start(many('ingester', 3));
    await cluster.start([{ id: `${component}-0` }], keys);
    await cluster.observe();
    await cluster.runFor(70_000);
    await cluster.start([{ id: `${component}-1` }], keys);
    const gate = () => cluster.cli(`ring wait --timeout=0s --safe-to-restart ${component}-0`);
    await cluster.runFor(lookupS * 1000);
    expect(await gate()).toMatchObject({
      code: 3,
      text: expect.stringContaining('may not be in use yet'),
    });
    await cluster.runFor(10_000);
    expect((await gate()).code).toBe(0);
  });
});

test('-product.ring-labels gives ring series the name that the product uses', async () => {
  const names = [];
  for (const flags of [[], ['-product.ring-labels']]) {
    await using cluster = await singleBinary(undefined, flags);
    const { metrics } = cluster.observer;
    const has = (name: string) =>
      metrics.value('ml_ring_main', { name }) === 1 &&
      metrics.value('pyroscope_ring_members', { name, state: 'ACTIVE' }) === 1;
    names.push(['segment-writer-ring', 'segment-writer'].filter(has));
  }
  expect(names).toEqual([['segment-writer-ring'], ['segment-writer']]);
});

test('pods that have never answered are unknown, as when a sidecar accepts probes that a network policy drops', async () => {
  await using chart = await ChartV2.install();
  const { cluster } = chart;
  for (const process of cluster.processes.values()) process.answer = HANGS;
  cluster.askPod = () => HANGS;
  await cluster.observe({ flags: ['-product.behind-service=true'] });
  await cluster.runFor(60_000);
  expect(await states(cluster)).toBe('work unknown');
  const { writes, queries } = await get(cluster, '/verdicts');
  expect([...writes, ...queries].map(({ state }) => state)).not.toContain('fail');
});

test('no other instance is safe to restart while one is not ready', async () => {
  await using cluster = await ProductCluster.open(pyroscope());
  await cluster.start(many('i', 4));
  await cluster.observe();
  await cluster.runFor(8000);
  cluster.process('i-1').answer = 503;
  await cluster.runFor(8000);
  expect((await cluster.cli('ring show')).text).toContain('Safe to restart now: only i-1.');
});

test('an outage with a pause is told as on and off', () => {
  const causes = [{ name: 'ingester', reason: 'it is down' }];
  const writes = [
    { from: 0, to: 210_000, state: 'fail', causes },
    { from: 210_000, to: 261_000, state: 'work', causes: [] },
    { from: 261_000, to: 286_000, state: 'fail', causes },
    { from: 286_000, state: 'work', causes: [] },
  ];
  expect(lastOutage({ writes, queries: [] }, 300_000)).toContain('failed on and off for 4m 46s');
});
