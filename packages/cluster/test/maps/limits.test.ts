import { promisify } from 'node:util';
import { memoryMetrics } from '@ml/metrics';
import { expect, test } from 'vitest';
import { sessionStore } from '../../src/adapters/express-session.ts';
import { MapLimitError } from '../../src/index.ts';
import { World, warningsOf } from '../support/world.ts';

test('a write beyond a limit is refused and counted, and what is stored stays', async () => {
  const metrics = memoryMetrics();
  const maps = { maxItemBytes: 50, maxMapBytes: 80, maxMapItems: 3 };
  const [a] = await new World().start(['a'], { maps, metrics });
  const map = a.cluster.map('m');
  await map.set('a', 'x'.repeat(47));
  await expect(map.set('a', 'é'.repeat(24))).rejects.toThrow(
    '"a" was not written to the map "m": the item takes 51 bytes, and maps.maxItemBytes is 50',
  );
  await expect(map.set('b', 'x'.repeat(28))).rejects.toThrow('maps.maxMapBytes is 80');
  await map.set('b', 1);
  await map.set('c', 1);
  await expect(map.set('d', 1)).rejects.toThrow(MapLimitError);
  await expect(map.set('k'.repeat(65_537), 1)).rejects.toThrow('at most 65536 characters');
  expect(Object.fromEntries(await map.entries())).toEqual({ a: 'x'.repeat(47), b: 1, c: 1 });
  for (const limit of Object.keys(maps)) {
    expect(metrics.value('ml_cluster_map_writes_refused_total', { limit })).toBe(1);
  }
  expect(metrics.value('ml_cluster_map_items', { map: 'm' })).toBe(3);
  expect(metrics.value('ml_cluster_map_bytes', { map: 'm' })).toBe(54);
});

test('deleted and expired items make room at once', async () => {
  const world = new World();
  const [a] = await world.start(['a'], { maps: { maxMapItems: 2 } });
  const map = a.cluster.map('m');
  for (let at = 0; at < 10; at += 1) await a.cluster.map(`m${at}`).set('x', 1, { ttlMs: 5 });
  await map.set('a', 1, { ttlMs: 10 });
  await map.set('b', 1);
  await map.delete('b');
  await map.set('c', 1);
  await world.runtime.runFor(10);
  await map.set('d', 1);
  expect([...(await map.entries()).keys()]).toEqual(['c', 'd']);
});

test('a member keeps all that others wrote, even beyond its own limit, and can still shrink it', async () => {
  const world = new World();
  const [a] = await world.start(['a']);
  const [b] = await world.start(['b'], { maps: { maxMapItems: 1, maxMapBytes: 10 } });
  for (const key of ['x', 'y', 'z']) await a.cluster.map('m').set(key, 'a long value');
  await world.runtime.runFor(100);
  await b.cluster.map('m').set('x', 'shorter');
  expect(await b.cluster.map('m').size()).toBe(3);
});

test('tombstones beyond their budget are dropped loudly, and the same ones on all members', async () => {
  const world = new World();
  const metrics = memoryMetrics();
  const maps = { maxTombstoneBytes: 100 * 260 };
  const [a] = await world.start(['a'], { maps, metrics, join: [] });
  const [b] = await world.start(['b'], { maps });
  const quietBytes = await world.bytesDuring(20_000);
  for (let at = 1000; at < 1300; at += 1) await (at % 2 ? a : b).cluster.map('m').delete(`${at}`);
  await world.runtime.runFor(3000);
  expect(metrics.value('ml_cluster_map_tombstones')).toBe(100);
  expect(metrics.value('ml_cluster_map_tombstones_dropped_total')).toBeGreaterThanOrEqual(50);
  expect(warningsOf(a)).toEqual([expect.stringContaining('raise maps.maxTombstoneBytes')]);
  expect(await world.bytesDuring(20_000)).toBeLessThan(1.2 * quietBytes);
});

test.each([
  [{ maxItemByte: 1 }, 'did you mean "maxItemBytes"'],
  [{ maxItemBytes: 2 ** 24 }, 'use an integer from 1 to 15728640'],
  [{ loadTimeoutMs: '5s' }, 'maps: loadTimeoutMs is the string 5s'],
  [true, 'the option maps'],
])('the option maps: %o is refused', async (maps, message) => {
  await expect(new World().startOne('a', { maps: maps as never })).rejects.toThrow(message);
});

test.each([
  ['ASCII', 'a', 1],
  ['Latin-1', 'ü', 1],
  ['other text', '€', 2],
])('the budget counts %s as V8 stores it', async (_what, character, bytes) => {
  const metrics = memoryMetrics();
  const [a] = await new World().start(['a'], { metrics });
  await a.cluster.map('m').set('€', character.repeat(998));
  expect(metrics.value('ml_cluster_memory_bytes', { kind: 'kept' })).toBe(256 + 2 + 1000 * bytes);
});

test('a member that cannot hold the maps is not ready, and no successor until it can', async () => {
  const world = new World();
  const settle = (promise) => world.runtime.settle(promise);
  const [old] = await world.start(['old']);
  for (let at = 0; at < 100; at += 1) await old.cluster.map('m').set(`${at}`, 'x'.repeat(740));
  const [small] = await world.start(['small'], { memory: { maxBytes: 70_000 } });
  const reason = 'do not fit memory.maxBytes, which is 70000';
  expect(small.cluster.status()).toMatchObject({ ready: false });
  expect(small.cluster.status().reasons[0].message).toContain(reason);
  await expect(settle(small.cluster.ready({ timeoutMs: 1000 }))).rejects.toThrow(reason);
  await expect(settle(small.cluster.map('m').get('1'))).rejects.toThrow(reason);

  let hasLeft = false;
  const leaving = old.cluster.leave().then(() => (hasLeft = true));
  await world.runtime.runFor(5000);
  expect(hasLeft).toBe(false);
  const [large] = await world.start(['large']);
  await settle(leaving);
  const map = large.cluster.map('m');
  expect(await settle(map.size())).toBe(100);
  for (let at = 0; at < 50; at += 1) await map.delete(`${at}`);
  await world.runtime.runFor(5000);
  expect([small.cluster.status().ready, await small.cluster.map('m').size()]).toEqual([true, 50]);
});

test('a serving member that runs out of memory for a write is not ready until it has that', async () => {
  const world = new World();
  const [large] = await world.start(['large']);
  const [small] = await world.start(['small'], { memory: { maxBytes: 10_000 } });
  const map = large.cluster.map('m');
  for (const key of ['a', 'b']) await map.set(key, 'x'.repeat(8000));
  await world.runtime.runFor(10_000);
  expect(small.cluster.status().ready).toBe(false);
  await map.delete('a');
  await world.runtime.runFor(10_000);
  expect([small.cluster.status().ready, await small.cluster.map('m').has('b')]).toEqual([
    true,
    true,
  ]);
});

test('a serving member that has had no memory for a write does not acknowledge it, and reads neither the old value nor none', async () => {
  const world = new World();
  const [large] = await world.start(['large']);
  const [small] = await world.start(['small'], { memory: { maxBytes: 10_000 } });
  const [map, own] = [large, small].map(({ cluster }) => cluster.map('m'));
  const sessions = sessionStore(small.cluster);
  const session = () => promisify(sessions.get.bind(sessions))('id');
  await map.set('plan', 'old');
  const [watch, changes] = [own.watch(), own.changes()];
  await world.runtime.settle(watch.next());
  const write = (key) => map.set(key, 'x'.repeat(8000), { waitForReplicas: true });
  await world.runtime.settle(write('a'));
  for (const key of ['b', 'plan'])
    await expect(world.runtime.settle(write(key))).rejects.toThrow('had no memory for it');
  await expect(world.runtime.settle(watch.next())).rejects.toThrow('do not fit memory.maxBytes');
  for await (const { type } of changes) if (type === 'dropped') break;
  await world.runtime.runFor(10_000);
  for (const read of [() => own.get('plan'), () => own.has('b'), () => own.entries(), session])
    await expect(world.runtime.settle(read())).rejects.toThrow('do not fit memory.maxBytes');
  for (const key of ['a', 'b'])
    await world.runtime.settle(own.delete(key, { waitForReplicas: true }));
  await world.runtime.runFor(10_000);
  expect(await own.get('plan')).toHaveLength(8000);
});

/** A heap of 1 MB that holds `rest` bytes and items of 1,000 bytes. The newest `young` of them are in the young generation. */
const heapWith = (rest, items, young = 0) => ({
  limitBytes: 1_000_000,
  used: () => ({ oldBytes: rest + 1000 * (items() - young), youngBytes: 1000 * young }),
});

test.each([
  ['a twentieth', { rest: 50_000 }, 670],
  ['a sixth', { rest: 160_000 }, 560],
  ['a fifth', { rest: 200_000 }, 540],
  ['half', { rest: 500_000 }, 280],
  ['most', { rest: 800_000 }, 50],
  ['a sixth, in a flood', { rest: 160_000, young: 100 }, 560],
  ['a tenth, and has an empty cache', { rest: 100_000, hasCache: true }, 590],
])(
  'by default, maps fill the heap that a program leaves if it takes %s',
  async (_what, { rest, young, hasCache }, items) => {
    let size = 0;
    const [a] = await new World().start(['a'], { heap: heapWith(rest, () => size, young) });
    if (hasCache) await a.cluster.shardedMap('cache', { evict: true }).get('k');
    const fill = async () => {
      for (; ; size += 1) await a.cluster.map('m').set(`${1000 + size}`, 'x'.repeat(738));
    };
    await expect(fill()).rejects.toThrow(MapLimitError);
    expect(size).toBe(items);
  },
);

test.each([
  ['a little more heap takes writes', 140_000, 10],
  ['much more heap takes none', 190_000, 0],
])('the successor of a full member that needs %s', async (_what, rest, writes) => {
  const world = new World();
  let size = 0;
  const fill = async ({ cluster }) => {
    for (; ; size += 1) await cluster.map('m').set(`${1000 + size}`, 'x'.repeat(738));
  };
  const [old] = await world.start(['old'], { heap: heapWith(120_000, () => size) });
  await expect(fill(old)).rejects.toThrow(MapLimitError);
  const [next] = await world.start(['next'], { heap: heapWith(rest, () => size) });
  expect(await world.runtime.settle(next.cluster.map('m').size())).toBe(600);
  await expect(world.runtime.settle(fill(next))).rejects.toThrow(MapLimitError);
  expect(size).toBe(600 + writes);
});

test('a member with more garbage in its heap holds all that another has accepted', async () => {
  const world = new World();
  let size = 0;
  const [a] = await world.start(['a'], { heap: heapWith(120_000, () => size) });
  const [b] = await world.start(['b'], { heap: heapWith(190_000, () => size) });
  const fill = async () => {
    const options = { waitForReplicas: true };
    for (; ; size += 1) await a.cluster.map('m').set(`${1000 + size}`, 'x'.repeat(738), options);
  };
  await expect(world.runtime.settle(fill())).rejects.toThrow(MapLimitError);
  expect(await b.cluster.map('m').size()).toBe(size);
});

/** A heap of 1 MB that is collected after every 400 items. Each write leaves as much garbage as data. */
const rarelyCollected = (rest, items) => ({
  limitBytes: 1_000_000,
  used: () => {
    const young = items() % 400;
    return { oldBytes: rest() + 1000 * (items() - young), youngBytes: 2000 * young };
  },
});

test.each([
  ['keeps its size', 50_000, 670],
  ['has grown since the first writes', 160_000, 560],
])(
  'garbage in the young generation refuses no write of a program that %s',
  async (_what, later, items) => {
    let size = 0;
    const rest = () => (size < 200 ? 50_000 : later);
    const [a] = await new World().start(['a'], { heap: rarelyCollected(rest, () => size) });
    const fill = async () => {
      for (; ; size += 1) await a.cluster.map('m').set(`${1000 + size}`, 'x'.repeat(738));
    };
    await expect(fill()).rejects.toThrow(MapLimitError);
    expect(size).toBe(items);
  },
);
