import { afterEach, expect, test } from 'vitest';
import { counterCodec } from '../../src/index.ts';
import { mapCodec, put, seen, TestCluster } from '../support/cluster.ts';

/** The store takes any codec with heartbeats for a ring's. */
const heartbeats = { of: () => [], raise: () => ({ missing: [] }) };
const ringLike = { ...mapCodec, heartbeats };

let cluster = new TestCluster();
afterEach(() => cluster.close());

function start(count, limits, codec = mapCodec) {
  cluster = new TestCluster();
  return cluster.startMany(count, { codecs: [codec, counterCodec], more: limits });
}

/** Adds 1 to new counters until the store refuses, and returns their keys. */
async function fill({ kv }, prefix = '') {
  for (const keys = []; ; ) {
    const key = `${prefix}${keys.length}`;
    const error = await kv
      .counter(key)
      .add()
      .catch((refusal) => refusal);
    if (error !== undefined) return { keys, error };
    keys.push(key);
  }
}

const fillRatio = ({ metrics }) => metrics.value('ml_kv_store_fill_ratio');
const warnings = () => cluster.log.lines.filter(({ message }) => message.includes('half full'));

test.each([
  [{ maxKeys: 200 }, ''],
  [{ maxBytes: 16_000 }, ''],
  [{ maxBytes: 16_000 }, 'long'.repeat(50)],
])('counters fill %o up to the reserve, and all arrive', async (limits, prefix) => {
  const [a, b] = await start(2, limits);
  const { keys, error } = await fill(a, prefix);
  expect(error).toMatchObject({
    code: 'ML_KV_STORE_FULL',
    message: expect.stringContaining('replace old'),
  });
  // A share that exists takes no more room.
  for (const key of keys) await a.kv.counter(key).add();
  await cluster.runtime.runFor(65_000);
  for (const key of keys) expect(await b.kv.counter(key).value()).toBe(2);
  expect(fillRatio(b)).toBeGreaterThan(0.92);
  expect(fillRatio(b)).toBeLessThan(1);
});

test('a counter works beside other data, however often that has changed', async () => {
  const [node] = await start(1, { maxBytes: 16_000 });
  await put(cluster, node, 'large', 'k', 'x'.repeat(14_000));
  for (let at = 0; at < 40; at++) await put(cluster, node, 'large', 'n', at);
  await node.kv.counter('visits').add();
  expect(await node.kv.counter('visits').value()).toBe(1);
});

test.each([{ maxKeys: 100 }, { maxBytes: 16_000 }])(
  'when concurrent writers overfill %o, nothing is evicted, and a ring still starts and grows',
  async (limits) => {
    const nodes = await start(3, limits, ringLike);
    for (const node of nodes.slice(1)) await fill(node, node.name);
    await cluster.runtime.runFor(5000);
    for (const node of nodes) await put(cluster, node, 'ring', node.name, 'x'.repeat(200));
    await cluster.runtime.runFor(5000);
    for (const node of nodes) {
      expect(node.metrics.sum('ml_kv_evicted_keys_total')).toBe(0);
      for (const { name } of nodes) expect(seen(node, 'ring', name)).toHaveLength(200);
    }
  },
);

test('each member warns once when its store is half full', async () => {
  const [a, b] = await start(2, { maxBytes: 16_000 });
  for (let at = 0; at < 5; at++) await put(cluster, a, 'k', 'a', String(at).repeat(7000));
  await cluster.runtime.runFor(5000);
  expect(warnings()).toEqual([]);
  for (const name of ['b', 'c']) await put(cluster, a, 'k', name, 'x'.repeat(1200));
  await cluster.runtime.runFor(5000);
  expect(warnings()).toHaveLength(2);
  expect(fillRatio(b)).toBeCloseTo(0.6, 1);
});

test('replacing a counter as the README says keeps its total, and frees its shares', async () => {
  const nodes = await start(6, {});
  const [{ kv }, other] = nodes;
  for (const node of nodes) await node.kv.counter('visits').add(10);
  await other.kv.counter('visits-2').add();
  await cluster.runtime.runFor(60_000);
  const before = fillRatio(other);

  await kv.counter('visits-2').add(await kv.counter('visits').value());
  await kv.client(counterCodec).delete('visits');

  await cluster.runtime.runFor(90_000);
  expect(await other.kv.counter('visits-2').value()).toBe(61);
  expect(other.kv.entry('visits')).toBeUndefined();
  expect(fillRatio(other)).toBeLessThan(before);
});
