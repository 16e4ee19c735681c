import { ringCodec } from '@ml/ring';
import { InstanceDesc, RingDesc } from '@ml/ring/model';
import { describe, expect, test } from 'vitest';
import { readConfig, readFlags } from '../../src/cli/read-config.ts';
import { pyroscopeSeries } from '../../src/verdicts/key-place.ts';
import { verdictOf } from '../../web/model/verdict.ts';
import { SimCluster } from '../support/cluster.ts';
import { pagesOf } from '../support/pages.ts';
import {
  many,
  ProductCluster,
  PYROSCOPE_V2,
  pyroscope,
  SEGMENT_WRITERS,
  tempo3,
} from '../support/product-cluster.ts';

async function observed(
  yaml: string | undefined,
  instances: ReturnType<typeof many>,
  key?: string,
) {
  const cluster = await ProductCluster.open(yaml, key);
  await cluster.start(instances);
  await cluster.observe();
  await cluster.runFor(6000);
  return cluster;
}

const gauge = ({ observer }: ProductCluster, name: string, ring = 'ingester') =>
  observer.metrics.value(`ml_ring_${name}`, { name: ring });

describe('no false comfort', () => {
  test('a new observer does not count on an ingester that crashed before it started', async () => {
    await using cluster = await ProductCluster.open(pyroscope('heartbeat_timeout: 10m'));
    await cluster.start(many('i', 4));
    await cluster.runFor(10_000);
    cluster.crash('i-1');
    await cluster.runFor(120_000);
    await cluster.observe();
    await cluster.runFor(6000);
    expect(await cluster.view()).toMatchObject({
      spare: 0,
      issues: [{ kind: 'unconfirmed', ids: ['i-1'] }],
    });
    expect((await cluster.cli('ring show')).text).toContain('Safe to restart now: only i-1.');
    await cluster.runFor(25_000);
    expect(await cluster.view()).toMatchObject({ healthy: 3, issues: [{ kind: 'silent' }] });
  });

  test('a suspicion says what would fail, and the failure dates from it, not from an older issue', async () => {
    await using cluster = await observed(pyroscope(), many('i', 5));
    // The probes would show the crash before gossip suspects it.
    await cluster.observe({ flags: ['-product.probe-ready=false'] });
    await cluster.runFor(6000);
    expect([gauge(cluster, 'spare_instances'), gauge(cluster, 'failing_writes_ratio')]).toEqual([
      1, 0,
    ]);
    cluster.crash('i-0');
    await cluster.runFor(120_000);
    cluster.crash('i-1');
    const crashed = cluster.sim.runtime.clock.unixMs();
    for (let s = 0; s < 60 && (await cluster.view()).ifDown === undefined; s++)
      await cluster.runFor(1000);
    expect((await cluster.cli('ring show')).text).toMatch(
      /If i-1 is down, [\d.]+% of the writes and queries fail\./,
    );
    await cluster.runFor(70_000);
    const view = await cluster.view();
    expect(view.failingSince?.orEarlier).toBe(false);
    expect((view.failingSince?.t ?? 0) - crashed).toSatisfy((ms: number) => ms >= 0 && ms < 30_000);
    expect(view.causes).toMatchObject([
      { cause: 'Forgetting i-0, i-1 would restore writes and queries.' },
    ]);
    expect([gauge(cluster, 'failing_writes_ratio'), gauge(cluster, 'failing_queries')]).toEqual([
      view.keys[0],
      1,
    ]);
    await cluster.observe();
    await cluster.runFor(2000);
    const { failingSince } = await cluster.view();
    expect(failingSince?.orEarlier).toBe(true);
    expect(Math.abs((failingSince?.t ?? 0) - crashed)).toBeLessThan(6000);
  });

  test('losing all ingesters is an outage, also to an observer that never saw one', async () => {
    await using cluster = await observed(pyroscope(), many('i', 1));
    await cluster.stop('i-0', { unregisters: true });
    await cluster.runFor(3000);
    expect(await cluster.cli('ring show')).toMatchObject({
      code: 3,
      text: expect.stringContaining('Writes: all fail'),
    });
    await cluster.observe();
    await cluster.runFor(2000);
    expect(verdictOf(await cluster.view())).toMatchObject({
      word: 'Outage',
      headline: 'All writes and queries fail',
    });
  });

  test('an empty ring is no outage if the product keeps it in another store', async () => {
    await using cluster = await observed(pyroscope('kvstore: { store: etcd }'), []);
    expect((await cluster.cli('ring show')).code).toBe(0);
  });

  test.each([
    [3000, 5],
    [3700, 3],
  ])('without settings, a ring that is silent for %i s exits with %i', async (ageS, code) => {
    await using cluster = await observed(undefined, []);
    const heartbeatUnixS = Math.floor(cluster.sim.runtime.clock.unixMs() / 1000) - ageS;
    const desc = RingDesc.of([InstanceDesc.of({ id: 'i-0', state: 'ACTIVE', heartbeatUnixS })]);
    await cluster.sim.during(cluster.observer.kv.client(ringCodec).cas(cluster.key, () => desc));
    await cluster.runFor(2000);
    expect((await cluster.cli('ring show')).code).toBe(code);
    expect(gauge(cluster, 'settings_assumed')).toBe(1);
  });

  test.each([
    ['few-instances', pyroscope(), many('i', 1)],
    ['few-zones', pyroscope('zone_awareness_enabled: true'), many('i', 3, 1)],
  ])('names the cause %s', async (kind, yaml, instances) => {
    await using cluster = await observed(yaml, instances);
    expect(await cluster.view()).toMatchObject({ failingWrites: 1, causes: [{ kind }] });
  });

  test('an observer without an address to join says so, and judges nothing', async () => {
    await using cluster = new SimCluster();
    const { config, knowledge } = readConfig(
      readFlags(['-product.config=http://x']),
      {},
      pyroscope(),
    );
    const node = cluster.add('observer', {
      config: { ring: config.ring, memberlist: { joinMembers: [] } },
      knowledge,
    });
    await cluster.start(2000);
    expect((await pagesOf(node, cluster).inject('/api/v1/cluster')).json()).toMatchObject({
      blind: true,
      outage: false,
      causes: [{ kind: 'no-seeds' }],
    });
  });
});

describe('the ring that takes the data', () => {
  test.each([PYROSCOPE_V2, 'metastore: {}'])(
    'is that of the segment writers with %j',
    async (yaml) => {
      await using cluster = await observed(yaml, many('w', 2), SEGMENT_WRITERS);
      expect(await cluster.view()).toMatchObject({ ring: { key: SEGMENT_WRITERS }, spare: 1 });
      await cluster.stop('w-0', { unregisters: false });
      await cluster.runFor(3000);
      expect(await cluster.cli('ring show')).toMatchObject({
        code: 5,
        text: expect.stringContaining('Writes: work'),
      });
      await cluster.stop('w-1', { unregisters: true });
      await cluster.runFor(3000);
      expect((await cluster.cli('ring show')).code).toBe(3);
      expect(gauge(cluster, 'failing_writes_ratio', 'segment-writer-ring')).toBe(1);
    },
  );

  test('is that of the live-stores in Tempo 3, and a partition without an owner is named', async () => {
    await using cluster = await tempo3(2);
    await cluster.observe();
    await cluster.runFor(2000);
    expect(await cluster.view()).toMatchObject({
      queries: 'work',
      spare: 1,
      partitionRings: [{ unreadable: 0 }],
    });
    await cluster.stop('live-store-zone-a-1', { unregisters: true });
    await cluster.runFor(3000);
    expect(verdictOf(await cluster.view()).headline).toBe('1 of 2 partitions lacks an owner');
    await cluster.stop('live-store-zone-b-1', { unregisters: true });
    await cluster.runFor(3000);
    expect(await cluster.cli('ring show')).toMatchObject({
      code: 3,
      text: expect.stringContaining('fail, because partition 1 has no healthy owner'),
    });
    expect((await cluster.view()).partitionRings).toMatchObject([{ unreadable: 1 }]);
  });
});

test.each([
  [
    '{__name__="cpu", __type__="cpu", __service_name__="a", pyroscope_spy="x", service_name="a"}',
    '{__name__="cpu", pyroscope_spy="x", service_name="a", __delta__="false"}',
    true,
  ],
  [
    'memory:inuse_space:bytes:space:bytes{service_name="a"}',
    '{__name__="memory", service_name="a"}',
    true,
  ],
  [
    '{__profile_type__="cpu:a:b:c:d", __delta__="", __otel__="true", service_name="a"}',
    '{__otel__="true", service_name="a", __name__="cpu"}',
    false,
  ],
])('Pyroscope hashes the series %s as %s', (shown, key, isAssumed) => {
  const found = pyroscopeSeries(shown);
  expect([found.key, found.note !== undefined]).toEqual([key, isAssumed]);
});

test('a selector without a profile type gets no verdict, because it is no series of Pyroscope', async () => {
  await using cluster = await observed(pyroscope(), many('i', 3));
  await cluster.sim.during(cluster.observer.kv.ready());
  const owners = async (key: string) =>
    (await cluster.app.inject({ url: '/api/v1/owners', query: { key, tenant: 'a' } })).json();
  expect(await owners('{__name__="cpu", service_name="cart5"}')).toHaveProperty('walk');
  expect(await owners('{service_name="cart5"}')).toMatchObject({
    status: 400,
    detail: expect.stringContaining('all its labels'),
  });
});

test('a read-only port shows no button that writes', async () => {
  await using cluster = await observed(pyroscope(), many('i', 1));
  const buttons = async () =>
    await Promise.all(
      ['/ring', '/memberlist'].map(async (url) =>
        (await cluster.app.inject(url)).body.includes('<button'),
      ),
    );
  expect(await buttons()).toEqual([true, true]);
  await cluster.observe({ onlyAt: 'http://127.0.0.1:4041' });
  await cluster.runFor(2000);
  expect(await buttons()).toEqual([false, false]);
});
