import { afterEach, describe, expect, test } from 'vitest';
import { StoreFullError } from '../../src/index.ts';
import { portOf } from '../../src/internal.ts';
import type { KeyValuePair } from '../../src/wire.ts';
import { utf8 } from '../support/bytes.ts';
import { put, seen, TestCluster, type TestNode } from '../support/cluster.ts';
import { RawPeer } from '../support/raw-peer.ts';

let cluster = new TestCluster();
const fresh = (): TestCluster => {
  cluster = new TestCluster();
  return cluster;
};
afterEach(() => cluster.close());

const config = { join: '10.0.0.1:7946' };
const more = { maxKeys: 100 };
const capacity = { keys: 1000, bytes: 100_000 };
const item = { codec: 'map', value: utf8('{"a":{"t":1,"v":1}}') };
const junk = (count: number, name = 'junk'): readonly Partial<KeyValuePair>[] =>
  Array.from({ length: count }, (_, i) => ({ ...item, key: `${name} ${i}` }));

test("a store at its limit takes all its peers' keys, and refuses only its own new ones", async () => {
  const c = fresh();
  const [first, second] = await c.startMany(2, { more });
  await put(c, second, 'mine', 'a', 1);
  await (await RawPeer.create(c)).push(first, ...junk(1000));
  await c.runtime.runFor(120_000);
  for (const node of [first, second]) {
    expect(await node.client.list('')).toHaveLength(1001);
    await expect(put(c, node, 'new', 'a', 1)).rejects.toBeInstanceOf(StoreFullError);
    await put(c, node, 'mine', 'a', 2);
  }
});

test('tombstones and dead writes do not fill a small store', async () => {
  const c = fresh();
  const values = (await c.start({ more: { maxBytes: 2000 } })).kv.values();
  for (let n = 0; n < 500; n++) {
    await values.set(`job-${n}`, n);
    await values.delete(`job-${n}`);
  }
  await expect(values.set('large', 'x'.repeat(5000))).rejects.toBeInstanceOf(StoreFullError);
});

test('a full store takes the deletes of its smallest values, whose tombstones are longer', async () => {
  const c = fresh();
  const [large, small] = [await c.start(), await c.start({ config, more: { maxBytes: 2000 } })];
  for (let n = 0; n < 500; n++) await large.kv.values().set(`${n}`, 1);
  await c.runtime.runFor(65_000);
  for (let n = 0; n < 500; n++) expect(await small.kv.values().delete(`${n}`)).toBe(true);
  await small.kv.values().set('again', 1);
});

test('heartbeats of large values do not count as growth', async () => {
  const c = fresh();
  const node = await c.start({ more: { maxBytes: 100_000, capacity } });
  const peer = await RawPeer.create(c);
  await put(c, node, 'mine', 'a', 1);
  for (let t = 1; t <= 100; t += 1) {
    const value = utf8(JSON.stringify({ a: { t, v: 'x'.repeat(20_000) } }));
    await peer.pair(node, { ...item, key: 'theirs', value });
    await c.runtime.runFor(1000);
  }
  expect(await node.client.list('')).toEqual(['mine', 'theirs']);
});

describe('a key that keeps growing', () => {
  const maxBytes = 100_000;
  const large = 'x'.repeat(5000);
  const part = (name: string) => utf8(JSON.stringify({ [name]: { t: 1, v: large } }));
  const itemsOf = (node: TestNode, key: string) =>
    portOf(node.kv).entry(key)?.value.mergeContent().length;

  /** Adds large items until one is refused, and returns the error. */
  async function fill(c: TestCluster, node: TestNode, keys: readonly string[]): Promise<unknown> {
    try {
      for (let i = 0; i < 60; i += 1) {
        for (const key of keys) await put(c, node, key, `item ${i}`, large);
      }
    } catch (error) {
      return error;
    }
    return undefined;
  }

  test('is refused to a program, which can still update and remove its items', async () => {
    const c = fresh();
    const node = await c.start({ more: { maxBytes } });
    expect(await fill(c, node, ['big'])).toBeInstanceOf(StoreFullError);
    expect(itemsOf(node, 'big')).toBeOneOf([19, 20, 21]);
    for (let i = 0; i < 30; i += 1) await put(c, node, 'big', 'item 0', `${i % 10}`.repeat(5000));
    await node.client.cas('big', (map) => map?.delete('item 1').delete('item 2').delete('item 3'));
    await put(c, node, 'big', 'new', large);
    expect(seen(node, 'big', 'new')).toBe(large);
  });

  test('shares the limit with other keys that grow', async () => {
    const c = fresh();
    const node = await c.start({ more: { maxBytes } });
    const keys = ['a', 'b', 'c'];
    expect(await fill(c, node, keys)).toBeInstanceOf(StoreFullError);
    const items = keys.reduce((sum, key) => sum + (itemsOf(node, key) ?? 0), 0);
    expect(items).toBeOneOf([19, 20, 21, 22]);
  });

  test.each(['pair', 'push'] as const)(
    'is refused to a peer (%s) at the capacity, while heartbeats of other keys and its deletion still arrive',
    async (via) => {
      const c = fresh();
      const node = await c.start({ more: { maxBytes, capacity } });
      const peer = await RawPeer.create(c);
      await put(c, node, 'big', 'a', 1);
      await put(c, node, 'ring', 'mine', 1);
      await peer[via](node, { ...item, key: 'ring', value: utf8('{"theirs":{"t":1,"v":1}}') });
      for (let i = 0; i < 60; i += 1) {
        await peer[via](node, { ...item, key: 'big', value: part(`item ${i}`) });
      }
      expect(itemsOf(node, 'big')).toBeOneOf([20, 21, 22]);
      const labels = { via: via === 'pair' ? 'gossip' : 'push_pull', reason: 'too_many_keys' };
      expect(node.metrics.value('ml_kv_rejected_pairs_total', labels)).toBeGreaterThan(35);

      for (let t = 2; t <= 100; t += 1) {
        const value = utf8(JSON.stringify({ theirs: { t, v: t } }));
        await peer[via](node, { ...item, key: 'ring', value });
        await put(c, node, 'ring', 'mine', t);
      }
      expect([seen(node, 'ring', 'theirs'), seen(node, 'ring', 'mine')]).toEqual([100, 100]);

      const mark = { deleted: true, updateTimeMillis: c.runtime.clock.unixMs() };
      await peer[via](node, { ...item, ...mark, key: 'big', value: part('item 59') });
      expect(portOf(node.kv).entry('big')?.deleted).toBe(true);
    },
  );
});
