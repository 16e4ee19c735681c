// Answers that the node could only guess are refused or left out.
import { Versions, versionsCodec } from '@ml/kv/internal/pyroscope';
import { expect, test } from 'vitest';
import { podCommand } from '../../src/verdicts/commands.ts';
import { verdictOf } from '../../web/model/verdict.ts';
import { host, withPages } from '../support/pages.ts';
import { many, ProductCluster, pyroscope } from '../support/product-cluster.ts';
import { run } from '../support/run-verb.ts';
import { singleBinaries } from '../support/single-binaries.ts';

const SERIES = '{__name__="process_cpu", service_name="shop", env="prod"}';

async function ownersIn(cluster: ProductCluster, query: Record<string, string>) {
  return (await cluster.app.inject({ url: '/api/v1/owners', query })).json();
}

test('a text that is no complete series has no owner in a ring of Pyroscope', async () => {
  await using cluster = await singleBinaries(3, 1);
  for (const key of [
    'shop.cpu{env=prod}',
    'shop.cpu{env="prod"}',
    'shop{env="prod"}',
    'shop.cpu',
    '{}',
    SERIES.slice(0, -1),
    SERIES.replaceAll('"', "'"),
    SERIES.replace('env=', 'env=~'),
    SERIES.replace('}', ', env="dev"}'),
  ])
    expect([key, (await ownersIn(cluster, { key })).title]).toEqual([
      key,
      'Not a key of this ring',
    ]);
  expect((await ownersIn(cluster, { key: SERIES })).owner.id).toMatch(/^pyroscope-/);
});

test('without multi-tenancy, the tenant of a question changes no owner', async () => {
  await using cluster = await singleBinaries(3, 1);
  const { token } = await ownersIn(cluster, { key: SERIES });
  expect(await ownersIn(cluster, { key: SERIES, tenant: 'acme' })).toMatchObject({
    token,
    note: expect.stringContaining('all data belongs to the tenant anonymous'),
  });
});

test("on a shared host, the advice on a stopped process has that process's port", async () => {
  await using cluster = await ProductCluster.open(pyroscope());
  cluster.sharesHost = true;
  cluster.hasPodNames = true;
  await cluster.start(many('ingester', 3).map(({ id }, at) => ({ id, port: 4040 + at })));
  await cluster.observe();
  await cluster.runFor(20_000);
  await cluster.stop('ingester-2', { unregisters: true });
  await cluster.runFor(20_000);
  const { action } = await cluster.view();
  expect(action.command).toBe('curl --max-time 10 http://10.1.255.1:4042/ready');
});

test('if the ring has no HTTP ports, a process on a shared host gets no command', async () => {
  await using cluster = await ProductCluster.open('ingester: { ring: {} }\nblocks_storage: {}');
  cluster.sharesHost = true;
  cluster.hasPodNames = true;
  await cluster.start(many('ingester', 3));
  await cluster.observe();
  await cluster.runFor(20_000);
  expect(podCommand(cluster.observer.watch, 'stop', ['ingester-2'])).toBeUndefined();
  for (const id of ['ingester-0', 'ingester-1']) await cluster.stop(id, { unregisters: true });
  await cluster.runFor(5000);
  expect(podCommand(cluster.observer.watch, 'stop', ['ingester-2'])).toMatch(/^curl /);
});

test('graceful restarts outside Kubernetes are no crash loop', async () => {
  await using cluster = await ProductCluster.open(pyroscope());
  cluster.sharesHost = true;
  cluster.hasPodNames = true;
  await cluster.start(many('ingester', 3).map(({ id }, at) => ({ id, port: 4040 + at })));
  await cluster.observe();
  for (let round = 0; round < 3; round++) {
    if (round > 0) await cluster.start([{ id: 'ingester-2', port: 4042 }]);
    await cluster.runFor(20_000);
    await cluster.stop('ingester-2', { unregisters: true });
    await cluster.runFor(20_000);
  }
  const { action } = await cluster.view();
  expect(action.text).toContain('ingester-2');
  expect(action.text).not.toContain('crash loop');
});

test('instances that are gone keep their own ages in one issue', async () => {
  await using cluster = await singleBinaries(4, 3);
  cluster.crash('pyroscope-1');
  await cluster.runFor(40_000);
  cluster.crash('pyroscope-2');
  await cluster.runFor(15_000);
  const [{ ids, sinceEach }] = (await cluster.view()).issues;
  expect(ids).toEqual(['pyroscope-1', 'pyroscope-2']);
  expect(Math.abs(sinceEach[1] - sinceEach[0] - 40_000)).toBeLessThan(6000);
  expect((await cluster.cli('ring show')).text).toMatch(/pyroscope-1, pyroscope-2 1\ds ago/);
});

test('one address in a ring that gets no requests is no alarm', async () => {
  const exporters = 'collectors/overrides-exporter';
  await using cluster = await ProductCluster.open(pyroscope());
  await cluster.start(many('ingester', 3));
  await cluster.start(many('exporter', 2), [exporters]);
  for (const { id } of many('exporter', 2)) cluster.process(id).addr = '127.0.0.1:0';
  await cluster.observe();
  await cluster.runFor(20_000);
  const view = await cluster.view(exporters);
  expect([view.total, view.issues]).toEqual([2, []]);
  expect(verdictOf({ ...view, product: undefined }).tone).toBe('ok');
});

test('the store shows 64-bit integers with all their digits', async () => {
  await withPages(async (app, cluster) => {
    const timestampUnixNs = 1799429477451780107n;
    const version = { id: 'a', addr: 'a:1', timestampUnixNs, querierApi: 1n, left: false };
    const client = cluster.members[0].kv.client(versionsCodec);
    await cluster.during(client.cas('versions', () => Versions.empty.with(version)));
    expect((await run(app, 'kv get versions')).text).toContain(`"Timestamp": ${timestampUnixNs}`);
    const page = await app.inject({ url: '/memberlist?viewKey=versions', headers: { host } });
    expect(page.body).toContain(`${timestampUnixNs}`);
  });
});

test('the store shows every value that the node writes itself', async () => {
  await withPages(async (app) => {
    const lines = [
      'kv put k 1',
      'kv put --ttl=1h e 2',
      'counter add c 3',
      'counter add d 4',
      'counter delete d',
    ];
    for (const line of lines) await run(app, line);
    const get = async (path: string) =>
      (await app.inject({ url: `/api/v1/store${path}`, headers: { host } })).json();
    for (const { key, deleted } of await get(''))
      if (!deleted) expect([key, (await get(`/${key}`)).value]).toEqual([key, expect.anything()]);
    expect((await get('/c')).value.total).toBe(3);
    expect((await get('/ml/ephemeral')).value.e.value).toBe(2);
  });
});
