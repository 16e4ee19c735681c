import { afterEach, beforeEach, expect, test } from 'vitest';
import { CounterShares, counterCodec } from '../../src/codecs/counter.ts';
import { LwwMap } from '../../src/index.ts';
import { PORT, TestCluster } from '../support/cluster.ts';

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
});
afterEach(() => cluster.close());

const config = { join: [`10.0.0.1:${PORT}`] };
const SMALL = { maxBytes: 10_000, capacity: { bytes: 10_000, keys: 0 } };
const fewKeys = (keys) => ({ maxKeys: keys, capacity: { bytes: 0, keys } });
const INCOMPLETE = { code: 'ML_KV_INCOMPLETE' };

test("a newcomer without room for the cluster's values reads none as absent, until they fit", async () => {
  const values = (await cluster.start()).kv.values();
  await values.set('small', 1);
  await values.set('large', 'x'.repeat(20_000));
  const own = (await cluster.start({ config, more: SMALL })).kv.values();
  await values.set('later', 2);
  await cluster.runtime.runFor(2000);
  await expect(own.get('large')).rejects.toMatchObject(INCOMPLETE);
  await expect(own.list()).rejects.toMatchObject(INCOMPLETE);
  await expect(own.watch().next()).rejects.toMatchObject(INCOMPLETE);

  await values.delete('large');
  await cluster.runtime.runFor(90_000);
  expect([await own.get('small'), await own.get('large')]).toEqual([1, undefined]);
});

test('nor does a counter that found no room read 0, and it is right again after a clean-up', async () => {
  const { kv } = await cluster.start();
  for (const name of ['a', 'b', 'c']) await kv.counter(name).add(5);
  const own = (await cluster.start({ config, more: fewKeys(2) })).kv;
  await cluster.runtime.runFor(100_000);
  for (const name of ['a', 'b', 'c'])
    await expect(own.counter(name).value()).rejects.toMatchObject(INCOMPLETE);
  await kv.counter('a').delete();
  await cluster.runtime.runFor(30_000);
  const totals = await Promise.all(['a', 'b', 'c'].map((name) => own.counter(name).value()));
  expect(totals).toEqual([0, 5, 5]);
});

test('a newcomer that copies an overflowed store reads no gap as absent, and fetches it', async () => {
  const { kv } = await cluster.start();
  await kv.values().set('large', 'x'.repeat(20_000));
  await cluster.start({ config, more: SMALL });
  const newcomer = cluster.prepare({ config: { join: [`10.0.0.2:${PORT}`] } });
  const cut = cluster.network.partition(['10.0.0.1'], [newcomer.ip]);
  await cluster.settle(newcomer.kv.start());
  await expect(cluster.settle(newcomer.kv.values().get('large'))).rejects.toMatchObject(INCOMPLETE);
  cut[Symbol.dispose]();
  await cluster.runtime.runFor(45_000);
  expect(await newcomer.kv.values().get('large')).toHaveLength(20_000);
});

test('an overflowed member that is cut off goes on rejecting', async () => {
  await (await cluster.start()).kv.values().set('large', 'x'.repeat(20_000));
  const { kv } = await cluster.start({ config, more: SMALL });
  cluster.network.partition(['10.0.0.1'], ['10.0.0.2']);
  await cluster.runtime.runFor(300_000);
  await expect(kv.values().get('large')).rejects.toMatchObject(INCOMPLETE);
});

test('two sides of a partition merge up to what a push/pull carries, and a newcomer can still copy that', async () => {
  const nodes = await cluster.startMany(2);
  const write = (node, n) =>
    node.client.cas(`${node.name}/${n}`, () => new LwwMap().set('n', 'x'.repeat(1_000_000), 1));
  const cut = cluster.network.partition(['10.0.0.1'], ['10.0.0.2']);
  await cluster.runtime.runFor(60_000);
  for (const node of nodes) for (let n = 0; n < 12; n++) await write(node, n);
  cut[Symbol.dispose]();
  await cluster.runtime.runFor(20_000);
  for (const { client } of [...nodes, await cluster.start({ config })])
    await expect(client.list('')).rejects.toMatchObject(INCOMPLETE);
  for (const { client, name } of nodes)
    for (const n of [0, 1, 2]) await client.delete(`${name}/${n}`);
  await cluster.runtime.runFor(120_000);
  for (const { client } of cluster.nodes) expect(await client.list('')).toHaveLength(18);
});

test('a value whose change found no room is not read as it was before', async () => {
  const values = (await cluster.start()).kv.values();
  await values.set('plan', 'old');
  const own = (await cluster.start({ config, more: SMALL })).kv.values();
  await values.set('plan', 'x'.repeat(20_000));
  await cluster.runtime.runFor(2000);
  await expect(own.get('plan')).rejects.toMatchObject(INCOMPLETE);
});

test('the delete of a value that found no room takes effect', async () => {
  const values = (await cluster.start()).kv.values();
  await values.set('large', 'x'.repeat(20_000));
  const own = (await cluster.start({ config, more: SMALL })).kv.values();
  await cluster.runtime.runFor(1000);
  await own.delete('large');
  await cluster.runtime.runFor(2000);
  expect((await values.list()).length).toBe(0);
});

test('the copy of a member that lacks the same value does not make it absent', async () => {
  const values = (await cluster.start()).kv.values();
  await values.set('small', 1);
  const small = { config, more: SMALL };
  const { kv } = await cluster.start(small);
  await cluster.start(small);
  await values.set('large', 'x'.repeat(20_000));
  await cluster.runtime.runFor(2000);
  await Promise.all([kv.memberlist.join([`10.0.0.3:${PORT}`]), cluster.runtime.runFor(500)]);
  await expect(kv.values().get('large')).rejects.toMatchObject(INCOMPLETE);
});

test('a counter of which only some shares found room gives no sum', async () => {
  const { kv } = await cluster.start();
  const shares = Array.from({ length: 1000 }, (_, n) => [`process-${n}`, { added: 1, taken: 0 }]);
  await kv.client(counterCodec).cas('hits', () => new CounterShares(new Map(shares)));
  const own = (await cluster.start({ config, more: SMALL })).kv;
  await expect(own.counter('hits').watch().next()).rejects.toMatchObject(INCOMPLETE);
  await own.counter('hits').add();
  await expect(own.counter('hits').value()).rejects.toMatchObject(INCOMPLETE);
});

test('a CAS does not take a key that found no room for a new one', async () => {
  const { kv } = await cluster.start();
  const shares = Array.from({ length: 1000 }, (_, n) => [`process-${n}`, { added: 1, taken: 0 }]);
  await kv.client(counterCodec).cas('hits', () => new CounterShares(new Map(shares)));
  const own = (await cluster.start({ config, more: SMALL })).kv.client(counterCodec);
  await expect(own.cas('hits', (current) => current)).rejects.toMatchObject(INCOMPLETE);
});

test('a key that found no room is missing from no list, and starts no watch', async () => {
  const { client } = await cluster.start();
  for (const key of ['a', 'b', 'c']) await client.cas(key, () => new LwwMap().set('n', 1, 1));
  const own = (await cluster.start({ config, more: fewKeys(2) })).client;
  await expect(own.list('')).rejects.toMatchObject(INCOMPLETE);
  await expect(own.watchKey('a').next()).rejects.toMatchObject(INCOMPLETE);
});

/** What a watch has yielded, and the code of the error that has ended it. */
function follow(watch) {
  const seen = [];
  const read = async () => {
    for await (const one of watch) seen.push(one);
  };
  read().catch(({ code }) => seen.push(code));
  return seen;
}

test('a running watch rejects when a change finds no room', async () => {
  const { kv } = await cluster.start();
  await kv.values().set('plan', 'old');
  await kv.counter('hits').add(5);
  const own = (await cluster.start({ config, more: SMALL })).kv;
  const [plans, hits] = [follow(own.values().watch()), follow(own.counter('hits').watch())];
  await cluster.runtime.runFor(1000);
  await kv.values().set('plan', 'x'.repeat(20_000));
  const shares = Array.from({ length: 1000 }, (_, n) => [`process-${n}`, { added: 1, taken: 0 }]);
  await kv.client(counterCodec).cas('hits', () => new CounterShares(new Map(shares)));
  await cluster.runtime.runFor(2000);
  await kv.counter('hits').add();
  await cluster.runtime.runFor(2000);
  expect(hits).toEqual([5, INCOMPLETE.code]);
  expect(plans.slice(1)).toEqual([{ type: 'synced' }, INCOMPLETE.code]);
});

test('a watch of a prefix rejects if a key of its codec finds no room, before or after its start', async () => {
  const { kv, client } = await cluster.start();
  const own = (await cluster.start({ config, more: SMALL })).client;
  const running = follow(own.watchPrefix('p/'));
  const shares = Array.from({ length: 1000 }, (_, n) => [`process-${n}`, { added: 1, taken: 0 }]);
  await kv.client(counterCodec).cas('p/hits', () => new CounterShares(new Map(shares)));
  await cluster.runtime.runFor(2000);
  expect(running).toEqual([]);
  await client.cas('p/a', () => new LwwMap().set('n', 'x'.repeat(20_000), 1));
  await cluster.runtime.runFor(2000);
  const later = follow(own.watchPrefix('p/'));
  await cluster.runtime.runFor(1);
  expect([running, later]).toEqual([[INCOMPLETE.code], [INCOMPLETE.code]]);
});

test('the delete of a key that found no room rejects, as it would delete nothing', async () => {
  const { client } = await cluster.start();
  await client.cas('large', () => new LwwMap().set('n', 'x'.repeat(20_000), 1));
  const own = (await cluster.start({ config, more: SMALL })).client;
  await expect(cluster.settle(own.delete('large'))).rejects.toMatchObject(INCOMPLETE);
});

test('a store that lacks counters still answers for plain values', async () => {
  const { kv } = await cluster.start();
  for (const name of ['a', 'b', 'c']) await kv.counter(name).add(5);
  const own = (await cluster.start({ config, more: fewKeys(2) })).kv;
  expect(await own.values().get('absent')).toBeUndefined();
});

test('recent tombstones refuse new keys before they fill the store', async () => {
  const values = (await cluster.start()).kv.values();
  const keyOf = (n: number) => `${n}`.padEnd(250, '.');
  const churn = async () => {
    for (let n = 0; n < 40_000; n++) {
      await values.set(keyOf(n), 1);
      await values.delete(keyOf(n));
    }
  };
  await expect(churn()).rejects.toThrow('too many keys were deleted');
  await values.set(keyOf(0), 2);
});

test('a list by prefix follows writes and deletes', async () => {
  const values = (await cluster.start()).kv.values();
  const keys = async (prefix) => (await values.list(prefix)).map(({ key }) => key).join();
  for (const key of ['b/2', 'a', 'b', 'c/1']) await values.set(key, 1);
  expect(await keys('b/')).toBe('b/2');
  await values.set('b/1', 1);
  await values.set('b/2', 2);
  await values.delete('b');
  expect([await keys('b'), await keys(''), await keys('d')]).toEqual([
    'b/1,b/2',
    'a,b/1,b/2,c/1',
    '',
  ]);
});
