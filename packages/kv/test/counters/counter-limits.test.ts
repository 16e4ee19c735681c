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
  for (const keys = []; ;) {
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
    message: expect.stringContaining('delete unused counters'),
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
  'when concurrent writers overfill %o, every member has all counters, and a ring still starts and grows',
  async (limits) => {
    const nodes = await start(3, limits, ringLike);
    const filled = [];
    for (const node of nodes.slice(1)) filled.push(...(await fill(node, node.name)).keys);
    await cluster.runtime.runFor(65_000);
    for (const node of nodes) await put(cluster, node, 'ring', node.name, 'x'.repeat(200));
    await cluster.runtime.runFor(5000);
    for (const node of nodes) {
      for (const key of filled) expect(await node.kv.counter(key).value()).toBe(1);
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

test.each([{ maxKeys: 50 }, { maxBytes: 4000 }])(
  'a delete in a store that is full by %o makes room for another counter, any number of times',
  async (limits) => {
    const [node] = await start(1, limits);
    const { keys } = await fill(node, 'old-');
    for (const key of keys.splice(0, 2)) await node.kv.counter(key).delete();
    for (let n = 0; n < 300; n++) {
      await node.kv.counter(`n${n}`).add();
      await node.kv.counter(`n${n}`).delete();
    }
    expect(await node.kv.counter(keys[0]).value()).toBe(1);
  },
);
