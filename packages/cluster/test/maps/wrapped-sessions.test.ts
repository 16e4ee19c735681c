import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { sessionStore } from '../../src/adapters/express-session.ts';
import { World } from '../support/world.ts';

const of = (user) => ({ cookie: { originalMaxAge: null }, user });

/** Keeps each value in an envelope, as a wrapper that encrypts would. */
const sealed = (map) => ({
  get: async (key) => (await map.get(key))?.sealed,
  set: (key, value, options) => map.set(key, { sealed: value }, options),
  delete: (key, options) => map.delete(key, options),
  touch: (key, ttlMs) => map.touch(key, ttlMs),
  entries: async () =>
    new Map(Array.from(await map.entries(), ([key, value]) => [key, value.sealed])),
});
const bound = (map) =>
  Object.fromEntries(
    ['get', 'set', 'delete', 'touch', 'entries'].map((method) => [method, map[method].bind(map)]),
  );
const wrap = (cluster, map) => ({ kv: cluster.kv, map: (name) => map(cluster.map(name)) });

async function setUp() {
  const world = new World(1, { latencyMs: 1 });
  const processes = await world.start(['a', 'b', 'c']);
  const start = (store, method, ...args) => promisify(store[method]).call(store, ...args);
  const ask = (...call) => world.runtime.settle(start(...call));
  return { world, processes, clusters: processes.map(({ cluster }) => cluster), start, ask };
}

test("a wrapper's names for the maps hold, and a save still goes on without a blocked member", async () => {
  const { world, processes, clusters, ask } = await setUp();
  const [shop, blog] = ['shop', 'blog'].map((tenant) =>
    sessionStore({ kv: clusters[0].kv, map: (name) => clusters[0].map(`${tenant}/${name}`) }),
  );
  await world.runtime.runFor(1000);
  using _frozen = processes[2].freeze();
  const startedAt = world.runtime.now;
  await ask(shop, 'set', 'id', of('ann'));
  expect(world.runtime.now - startedAt).toBeLessThan(500);
  expect(await ask(blog, 'get', 'id')).toBeNull();
  expect(await clusters[1].map('shop/express-session').get('id')).toEqual(of('ann'));
});

test.each([
  ['wrapped maps', (cluster) => wrap(cluster, sealed)],
  ['replaced methods', (cluster) => wrap(cluster, (map) => Object.assign(map, sealed(bound(map))))],
  [
    'a test double',
    (cluster) => ({ ...wrap(cluster, sealed), kv: { runtime: cluster.kv.runtime } }),
  ],
])('sessions go through %s', async (_kind, wrapper) => {
  const { world, clusters, ask } = await setUp();
  const [one, other] = clusters.map((cluster) => sessionStore(wrapper(cluster), { ttlMs: 10_000 }));
  for (const user of ['ann', 'bob', 'eve']) await ask(one, 'set', user, of(user));
  expect(await clusters[2].map('express-session').get('ann')).toEqual({ sealed: of('ann') });

  const slow = await ask(other, 'load', 'eve');
  await ask(one, 'destroy', 'eve');
  await ask(other, 'set', 'eve', slow);
  expect(await ask(one, 'all')).toEqual({ ann: of('ann'), bob: of('bob') });

  await world.runtime.runFor(8000);
  await ask(other, 'touch', 'ann', of('ann'));
  await world.runtime.runFor(8000);
  expect([await ask(one, 'get', 'ann'), await ask(one, 'get', 'bob')]).toEqual([of('ann'), null]);
  await ask(other, 'clear');
  expect(await ask(one, 'length')).toBe(0);
});

test('destroyUser works through wrapped maps, also beside concurrent reads', async () => {
  const { world, clusters, start, ask } = await setUp();
  const [one, other] = clusters.map((cluster) =>
    sessionStore(wrap(cluster, sealed), { userOf: ({ user }) => user }),
  );
  for (const user of ['ann', 'bob']) await ask(one, 'set', user, of(user));
  await world.runtime.settle(one.destroyUser('ann'));
  await ask(one, 'set', 'again', of('ann'));
  const reads = ['ann', 'bob', 'again'].map((id) => start(other, 'get', id));
  expect(await world.runtime.settle(Promise.all(reads))).toEqual([null, of('bob'), of('ann')]);
});

test('a member with wrapped maps reads under a lease too', async () => {
  const { world, processes, clusters, ask } = await setUp();
  const [plain, wrapped] = [sessionStore(clusters[0]), sessionStore(wrap(clusters[2], bound))];
  await ask(wrapped, 'set', 'id', of('ann'));
  await world.runtime.runFor(1000);
  const cut = world.network.partition([processes[0].host], [processes[2].host]);
  await ask(plain, 'set', 'id', of('bob'));
  expect(await ask(wrapped, 'get', 'id')).toEqual(of('bob'));
  cut[Symbol.dispose]();
});
