import { afterEach, describe, expect, test } from 'vitest';
import { StoreFullError } from '../../src/index.ts';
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

const more = { maxKeys: 100 };
const item = { codec: 'map', value: utf8('{"a":{"t":1,"v":1}}') };
const junk = (count: number, name = 'junk'): readonly Partial<KeyValuePair>[] =>
  Array.from({ length: count }, (_, i) => ({ ...item, key: `${name} ${i}` }));

const evicted = (node: TestNode) => node.metrics.value('ml_kv_evicted_keys_total') ?? 0;

describe('a store that a stranger has filled with junk', () => {
  test('still takes new keys, here and on the other members, and loses none of them', async () => {
    const c = fresh();
    const nodes = await c.startMany(4, { more });
    const [first, second] = nodes;
    if (first === undefined || second === undefined) return expect.unreachable();
    const attacker = await RawPeer.create(c);
    await attacker.push(first, ...junk(150));
    await c.runtime.runFor(120_000);
    expect(nodes.map((node) => node.kv.status().store.length)).toEqual([100, 100, 100, 100]);
    const real = ['real 1', 'real 2', 'real 3'];
    for (const key of real) await put(c, second, key, 'a', 7);
    await c.runtime.runFor(2000);
    for (const node of nodes) {
      expect(real.map((key) => seen(node, key, 'a'))).toEqual([7, 7, 7]);
      expect(node.kv.status().store).toHaveLength(100);
    }
    await attacker.push(second, ...junk(1000, 'more junk'));
    await c.runtime.runFor(120_000);
    expect(real.map((key) => seen(second, key, 'a'))).toEqual([7, 7, 7]);
    const lines = c.log.lines.filter(({ message }) => message.includes('over its budget'));
    expect(lines.length).toBeGreaterThan(0);
    expect(lines.length).toBeLessThan(10);
  });

  test('keeps the keys that a program watches, whoever wrote them', async () => {
    const c = fresh();
    const node = await c.start({ more });
    const attacker = await RawPeer.create(c);
    const watch = node.client.watchKey('ring')[Symbol.asyncIterator]();
    await c.settle(watch.next());
    await attacker.pair(node, { ...item, key: 'ring' });
    await attacker.push(node, ...junk(100));
    for (let i = 0; i < 300; i += 1) await attacker.pair(node, { ...item, key: `late ${i}` });
    expect(evicted(node)).toBe(300);
    expect(seen(node, 'ring', 'a')).toBe(1);
    await watch.return?.();
  });

  test('does not evict keys of senders that keep to their budget', async () => {
    const c = fresh();
    const node = await c.start({ more: { ...more, maxSenderPercent: 10 } });
    const honest = await RawPeer.create(c, '10.0.8.1');
    const attacker = await RawPeer.create(c);
    await honest.push(node, ...junk(10, 'honest'));
    await attacker.push(node, ...junk(90));
    for (let i = 0; i < 300; i += 1) await attacker.pair(node, { ...item, key: `late ${i}` });
    expect(evicted(node)).toBe(300);
    const kept = node.kv.status().store.filter(({ key }) => key.startsWith('honest'));
    expect(kept).toHaveLength(10);
  });
});

test('large values of peers are refused, and evicted for small ones, when all values together are too large', async () => {
  const c = fresh();
  const node = await c.start({ more: { maxBytes: 100_000 } });
  const attacker = await RawPeer.create(c);
  const value = utf8(JSON.stringify({ a: { t: 1, v: 'x'.repeat(30_000) } }));
  for (const key of ['one', 'two', 'three', 'four'])
    await attacker.pair(node, { ...item, key, value });
  expect(node.kv.status().store).toHaveLength(3);
  await put(c, node, 'mine', 'a', 'y'.repeat(30_000));
  expect(seen(node, 'mine', 'a')).toBe('y'.repeat(30_000));
  expect(evicted(node)).toBe(1);
});

test('heartbeats of large values do not count as growth', async () => {
  const c = fresh();
  const node = await c.start({ more: { maxBytes: 100_000 } });
  const peer = await RawPeer.create(c);
  await put(c, node, 'mine', 'a', 1);
  for (let t = 1; t <= 100; t += 1) {
    const value = utf8(JSON.stringify({ a: { t, v: 'x'.repeat(20_000) } }));
    await peer.pair(node, { ...item, key: 'theirs', value });
    await c.runtime.runFor(1000);
  }
  expect(evicted(node)).toBe(0);
  expect(node.kv.entry('theirs')).toBeDefined();
});

describe('a key that keeps growing', () => {
  const maxBytes = 100_000;
  const large = 'x'.repeat(5000);
  const part = (name: string) => utf8(JSON.stringify({ [name]: { t: 1, v: large } }));
  const itemsOf = (node: TestNode, key: string) => node.kv.entry(key)?.value.mergeContent().length;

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
    'is refused to a peer (%s), while heartbeats of other keys and its deletion still arrive',
    async (via) => {
      const c = fresh();
      const node = await c.start({ more: { maxBytes } });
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
      expect(node.kv.entry('big')?.deleted).toBe(true);
    },
  );

  test('evicts the keys of a flood', async () => {
    const c = fresh();
    const node = await c.start({ more: { maxBytes } });
    const peer = await RawPeer.create(c);
    await put(c, node, 'mine', 'a', 1);
    await peer.push(node, ...junk(30).map((pair) => ({ ...pair, value: part('a') })));
    for (let i = 0; i < 10; i += 1) await put(c, node, 'mine', `item ${i}`, large);
    expect(evicted(node)).toBeGreaterThan(7);
  });
});
