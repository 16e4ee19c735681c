// An observer that starts while only some URLs of -product.config answer.

import { portOf } from '@ml/kv/internal';
import { expect, test } from 'vitest';
import { ChartV2, v2Config } from '../support/chart-v2.ts';
import {
  DISTRIBUTORS,
  ProductCluster,
  pyroscope,
  SEGMENT_WRITERS,
} from '../support/product-cluster.ts';

const INGESTERS = 'collectors/ring';
const FRONTENDS = 'collectors/overrides-exporter';
const MEMBERLIST = { join_members: ['dnssrv+members.test'] };
const V1_PODS = {
  'ingester-0': [INGESTERS],
  'ingester-1': [INGESTERS],
  'distributor-a': [DISTRIBUTORS],
  'query-frontend-a': [FRONTENDS],
  'querier-a': [],
};
/** One retry, and one judgement. */
const LATE_MS = 16_000;

function v1Config(target, memberlist = {}, factor = 1) {
  return [
    `target: ${target}`,
    `memberlist: ${JSON.stringify({ ...MEMBERLIST, ...memberlist })}`,
    pyroscope().replace('factor: 3', `factor: ${factor}`),
  ].join('\n');
}

/** Only the first of the URLs answers. */
async function coldStart(configs, pods = V1_PODS) {
  const cluster = await ProductCluster.open(configs);
  for (const [id, keys] of Object.entries(pods)) await cluster.start([{ id }], keys);
  for (let at = 1; at < configs.length; at++) cluster.silentUrls.add(at);
  await cluster.observe();
  await cluster.runFor(30_000);
  return cluster;
}

async function answerAll(cluster) {
  cluster.silentUrls.clear();
  await cluster.runFor(LATE_MS);
}

function warningsOf({ sim }) {
  return sim.log.lines
    .filter(({ level, fields }) => level === 'warn' && 'url' in fields)
    .map(({ fields }) => fields.err?.message ?? fields.flags);
}

/** What must not depend on when a URL has answered. */
async function verdictOf(cluster) {
  const { product, ring } = await cluster.view();
  const paths = [product.writes, product.queries].map(({ since: _since, ...path }) => path);
  const { isJoined } = cluster.observer.watch.ring();
  return { paths, unread: product.unread, key: ring.key, settings: ring.settings, isJoined };
}

test('names the URLs that it lacks, and judges a later crash by their settings', async () => {
  const targets = ['compactor', 'distributor', 'querier'];
  await using cluster = await coldStart(targets.map((target) => v1Config(target)));
  expect((await cluster.cli('ring show')).text).toContain(
    'No configuration yet from http://component-1, http://component-2 in',
  );
  cluster.silentUrls.delete(2);
  await cluster.runFor(LATE_MS);
  expect((await cluster.view()).product.unread).toEqual(['http://component-1']);

  await answerAll(cluster);
  cluster.crash('ingester-1');
  await cluster.runFor(15_000);
  const { code, text } = await cluster.cli('ring show');
  expect([code, text.includes('No configuration'), warningsOf(cluster)]).toEqual([3, false, []]);
});

test('still names a URL when the whole product is gone', async () => {
  await using cluster = await coldStart([v1Config('compactor'), v1Config('distributor')]);
  await cluster.stopSeed();
  for (const id of Object.keys(V1_PODS)) cluster.crash(id);
  await cluster.runFor(90_000);
  expect((await cluster.view()).product.unreachable).toBeDefined();
  expect((await cluster.cli('ring show')).text).toContain(
    'No configuration yet from http://component-1',
  );
});

// The chart of Pyroscope 1 gives each flag of the v2 storage to one component alone.
const flagged = (target, limits = {}, more = {}) =>
  v2Config(target, {
    architecture_storage: undefined,
    memberlist: MEMBERLIST,
    limits: { write_path: 'ingester', enable_query_backend: false, ...limits },
    ...more,
  });
const V2_CONFIGS = {
  distributor: flagged(
    'distributor',
    { write_path: 'segment-writer' },
    { server: { http_path_prefix: '/profiles' } },
  ),
  frontend: flagged('query-frontend', { enable_query_backend: true }),
  metastore: flagged('metastore'),
};

test.each([
  ['distributor', 'frontend', 'metastore'],
  ['frontend', 'metastore', 'distributor'],
  ['metastore', 'distributor', 'frontend'],
])('with the v2 storage and only the %s, it ends up as after a warm start', async (...order) => {
  await using cluster = await coldStart(
    order.map((name) => V2_CONFIGS[name]),
    {
      'ingester-0': [INGESTERS],
      'segment-writer-0': [SEGMENT_WRITERS],
      'distributor-a': [DISTRIBUTORS],
      'query-frontend-a': [FRONTENDS],
    },
  );
  const early = await verdictOf(cluster);
  await answerAll(cluster);
  const late = await verdictOf(cluster);
  expect(cluster.probed.at(-1)).toMatch(/\/profiles\/ready$/);
  await cluster.observe();
  await cluster.runFor(30_000);
  expect(late).toEqual(await verdictOf(cluster));
  expect(late.paths).not.toEqual(early.paths);
});

// As in Mimir's chart, only the components that use the ring have the flag for its prefix.
test('a ring that a late answer identifies gets its name, in the API and in metrics', async () => {
  const mimir = (target, more) =>
    JSON.stringify({ target, blocks_storage: {}, memberlist: MEMBERLIST, ...more });
  const zoned = { store_gateway: { sharding_ring: { kvstore: { prefix: 'multi-zone/' } } } };
  await using cluster = await coldStart([mimir('distributor'), mimir('querier', zoned)], {
    'ingester-0': [INGESTERS],
    'store-gateway-0': ['multi-zone/store-gateway'],
  });
  const labels = () =>
    ['ml_ring_outage', 'pyroscope_ring_tokens_total'].map((metric) =>
      cluster.observer.metrics.series(metric).map((one) => one.labels.name),
    );
  expect(labels()).toEqual(Array(2).fill(['ingester', 'multi-zone/store-gateway']));
  await answerAll(cluster);
  expect(labels()).toEqual(Array(2).fill(['ingester', 'store-gateway']));
  expect((await cluster.view('store-gateway')).ring.key).toBe('multi-zone/store-gateway');
});

test('an outage, its start and its journal outlast a late answer', async () => {
  await using chart = await ChartV2.install({}, { memberlist: MEMBERLIST });
  const { cluster } = chart;
  cluster.silentUrls.add(2);
  await cluster.observe();
  await cluster.runFor(15_000);
  for (const id of ['metastore-0', 'metastore-1', 'metastore-2']) await chart.set(id, 'crashed');
  await cluster.runFor(15_000);
  const { verdicts, kv: member } = cluster.observer.watch;
  const [periods, journal] = [[...verdicts.queries.periods], portOf(member).journal.entries()];
  expect(periods.at(-1).state).toBe('fail');

  await answerAll(cluster);
  expect((await cluster.view()).product.unread).toBeUndefined();
  expect(verdicts.queries.periods).toEqual(periods);
  expect(portOf(member).journal.entries()).toEqual(expect.arrayContaining([...journal]));
});

test.each([
  ['another product', 'target: distributor\nblocks_storage: {}', /observed product/],
  ['another label', v1Config('distributor', { cluster_label: 'other' }, 3), /cluster label/],
  ['other seeds', v1Config('distributor', { join_members: ['10.9.9.9'] }, 3), /no member/],
  ['a value that makes no sense', v1Config('distributor', {}, 'many'), /replication_factor/],
])('skips a late answer with %s, and warns once', async (_what, config, reason) => {
  await using cluster = await coldStart([v1Config('querier'), config]);
  const before = await verdictOf(cluster);
  await answerAll(cluster);
  await cluster.runFor(60_000);
  expect(await verdictOf(cluster)).toEqual(before);
  expect(warningsOf(cluster)).toEqual([expect.stringMatching(reason)]);
});

test.each([
  ['names seeds', MEMBERLIST, '10.9.9.9', undefined],
  ['names none either, and the host is a member', { join_members: [] }, '10.1.0.2', undefined],
  ['names none either', { join_members: [] }, '10.9.9.9', ['http://component-1']],
])('a late answer without seeds, if the first %s', async (_what, first, ip, unread) => {
  await using cluster = await coldStart([
    v1Config('querier', first),
    v1Config('distributor', { join_members: [] }),
  ]);
  cluster.sim.zone.setAddresses('component-1', [ip]);
  await answerAll(cluster);
  expect((await cluster.view()).product.unread).toEqual(unread);
});

test('takes an answer with other seeds of the same cluster, and names what needs a restart', async () => {
  const memberlist = { join_members: ['10.1.0.2'], stream_timeout: '33s' };
  await using cluster = await coldStart([v1Config('querier'), v1Config('distributor', memberlist)]);
  await answerAll(cluster);
  expect((await cluster.view()).product.unread).toBeUndefined();
  expect(warningsOf(cluster)).toEqual([expect.stringMatching(/^-?memberlist.stream-timeout$/)]);
});
