// Verdicts and actions of an observer that has a past, or lacks one.
import { expect, test } from 'vitest';
import {
  DISTRIBUTORS,
  many,
  ProductCluster,
  pyroscope,
  STORE_GATEWAYS,
} from '../support/product-cluster.ts';

const INGESTERS = 'collectors/ring';
const FRONTENDS = 'collectors/overrides-exporter';
const ALL = [INGESTERS, DISTRIBUTORS, STORE_GATEWAYS, FRONTENDS];
const SPLIT = {
  'ingester-0': [INGESTERS],
  'store-gateway-0': [STORE_GATEWAYS],
  'distributor-a': [DISTRIBUTORS],
  'query-frontend-a': [FRONTENDS],
  'querier-a': [],
};

async function observed(pods, { target = 'distributor', factor = 1, gatewayFactor = factor } = {}) {
  const config = (name) =>
    [
      `target: ${name}`,
      'memberlist: { join_members: ["dns+pyroscope-memberlist.profiles.svc:7946"] }',
      `store_gateway: { sharding_ring: { replication_factor: ${gatewayFactor}, zone_awareness_enabled: false } }`,
      pyroscope().replace('factor: 3', `factor: ${factor}`),
    ].join('\n');
  const cluster = await ProductCluster.open(
    (target === 'all' ? [target] : [target, 'store-gateway']).map(config),
  );
  for (const [id, keys] of Object.entries(pods)) if (keys) await cluster.start([{ id }], keys);
  cluster.sim.list(...[...cluster.processes.values()].map(({ node }) => node.ip));
  await cluster.stopSeed();
  await cluster.observe();
  await cluster.runFor(15_000);
  return cluster;
}

const singles = (count, factor = 1) =>
  observed(Object.fromEntries(many('pyroscope', count).map(({ id }) => [id, ALL])), {
    target: 'all',
    factor,
  });

test.each([
  ['queries', 'fail', { 'querier-a': undefined }],
  ['writes', 'fail', { 'distributor-a': undefined }],
  ['queries', 'unknown', { 'querier-a': undefined, 'host-17': [] }],
  ['queries', 'unknown', { 'querier-a': undefined }, 'distributor,querier'],
  ['queries', 'unknown', { 'query-frontend-a': undefined }],
  ['queries', 'unknown', { 'store-gateway-0': undefined }],
])('for a new observer, %s: %s with %o', async (path, state, change, target = 'distributor') => {
  await using cluster = await observed({ ...SPLIT, ...change }, { target });
  expect((await cluster.view()).product[path].state).toBe(state);
});

test('one store-gateway at factor 3 fails queries, and needs more instances', async () => {
  await using cluster = await observed(SPLIT, { gatewayFactor: 3 });
  const { text } = await cluster.cli('ring show');
  expect(text).toContain('too few instances for replication factor 3 (store-gateway)');
  expect(text).toContain('What to do: Run at least 3 instances, or lower the replication factor');
});

test('two store-gateways are enough at factor 4, so the one that crashes is the reason', async () => {
  const pods = { ...SPLIT, 'store-gateway-1': [STORE_GATEWAYS] };
  await using cluster = await observed(pods, { gatewayFactor: 4 });
  expect((await cluster.view()).product.queries.state).toBe('work');
  cluster.crash('store-gateway-1');
  await cluster.runFor(15_000);
  const { product, causes = [] } = await cluster.view('store-gateway');
  expect(product.queries.parts.find(({ state }) => state === 'fail')?.reason).toBe(
    'too many instances are unhealthy',
  );
  expect(causes.map(({ kind }) => kind)).not.toContain('few-instances');
});

test.each([
  [1, true],
  [3, true],
  [3, false],
])(
  'at factor %i, a scale-down (unregisters: %s) is not blamed for a later crash',
  async (factor, unregisters) => {
    await using cluster = await singles(4, factor);
    await cluster.stop('pyroscope-3', { unregisters });
    await cluster.runFor(10_000);
    cluster.crash('pyroscope-1');
    await cluster.runFor(12_000);
    expect((await cluster.view()).action.ids).toEqual(['pyroscope-1']);
  },
);

test('a scale-down does not hide an earlier crash', async () => {
  await using cluster = await singles(4, 3);
  cluster.crash('pyroscope-1');
  await cluster.runFor(15_000);
  await cluster.stop('pyroscope-3', { unregisters: true });
  await cluster.runFor(8000);
  expect((await cluster.view()).action.ids).toEqual(['pyroscope-1']);
});

test('a crash after two rollouts is no crash loop', async () => {
  await using cluster = await singles(2);
  for (let rollout = 0; rollout < 2; rollout++) {
    await cluster.stop('pyroscope-1', { unregisters: true });
    await cluster.start([{ id: 'pyroscope-1' }], ALL);
    await cluster.runFor(30_000);
  }
  cluster.crash('pyroscope-1');
  await cluster.runFor(15_000);
  expect((await cluster.view()).action.command).toBe('kubectl describe pod pyroscope-1');
});

test('after a scale-down, forgetting comes second, and its commands leave nothing to do', async () => {
  await using cluster = await singles(3);
  await cluster.stop('pyroscope-2', { unregisters: true });
  await cluster.runFor(5000);
  const { command, further } = (await cluster.view()).action;
  expect(command).toBe('kubectl describe pod pyroscope-2');
  for (const step of further) {
    expect(step.text).toMatch(/^If you scaled down/);
    await cluster.cli(step.command.replace('ml-server ', ''));
  }
  await cluster.runFor(2000);
  const { action, product } = await cluster.view();
  expect([action, product.unavailable]).toEqual([undefined, []]);
});

test('the entry that a single binary leaves behind is no lost query-frontend', async () => {
  await using cluster = await singles(2);
  await cluster.start([{ id: 'pyroscope-2' }], [FRONTENDS]);
  await cluster.stop('pyroscope-2', { unregisters: false });
  await cluster.runFor(5000);
  expect((await cluster.view()).product.lost).toEqual([]);
});

test('a lost single binary gets a command for each ring', async () => {
  await using cluster = await singles(2);
  cluster.crash('pyroscope-1');
  await cluster.runFor(80_000);
  const { text } = await cluster.cli('ring show');
  expect(text.match(/ring forget --ring \S+ pyroscope-1/g)).toHaveLength(2);
});

test('a crash loop is one outage, whose action is the previous log; a later crash is another', async () => {
  await using cluster = await singles(2);
  const views = [];
  for (const upMs of [30_000, 1_000_000, 0]) {
    cluster.crash('pyroscope-1');
    await cluster.runFor(50_000);
    views.push(await cluster.view());
    await cluster.start([{ id: 'pyroscope-1' }], ALL);
    await cluster.runFor(upMs);
  }
  const [first, second, later] = views;
  expect(second.product.writes.since).toBe(first.product.writes.since);
  expect(second.failingSince.t).toBeLessThan(first.now);
  expect(views.map(({ product }) => product.writes.onAndOff)).toEqual([undefined, true, undefined]);
  expect(later.product.writes.since).toBeGreaterThan(second.now);
  expect(views.map(({ action }) => action.command.includes('logs --previous'))).toEqual([
    false,
    true,
    false,
  ]);
});

test('a malformed address fails requests, is what to correct, and leaves the restart gate in doubt', async () => {
  await using cluster = await observed({ ...SPLIT, 'ingester-1': [INGESTERS], 'querier-b': [] });
  cluster.process('ingester-1').addr = '[10.1.0.7:4040]:4040';
  await cluster.runFor(20_000);
  const { product, action } = await cluster.view();
  expect(product.writes.failing).toSatisfy((share) => share > 0 && share < 1);
  expect(action.text).toMatch(/^Set ingester.lifecycler.address of ingester-1/);
  expect((await cluster.cli('ring wait --timeout=0s --safe-to-restart querier-b')).code).toBe(4);
});
