import { afterEach, expect, test } from 'vitest';
import { counterCodec } from '../../src/index.ts';
import { mapCodec, TestCluster } from '../support/cluster.ts';

let cluster = new TestCluster();
afterEach(() => cluster.close());

const codecs = [mapCodec, counterCodec];

test('a counter adds up what all members add at the same time', async () => {
  cluster = new TestCluster();
  const nodes = await cluster.startMany(5, { codecs });
  const counters = nodes.map((node) => node.kv.counter('visits'));
  for (let round = 0; round < 100; round += 1) {
    await Promise.all(counters.map((counter) => counter.add()));
    await cluster.runtime.runFor(10);
  }
  await counters[0]?.add(-20);
  await cluster.runtime.runFor(60_000);
  expect(await Promise.all(counters.map((counter) => counter.value()))).toEqual(
    nodes.map(() => 480),
  );
});

test('a counter goes on where it was when a process with the same name starts again', async () => {
  cluster = new TestCluster();
  const config = { randomizeName: false, join: ['10.0.0.1:7946'] };
  const stays = await cluster.start({ codecs, config });
  const first = await cluster.start({ codecs, config }, '10.0.0.7');
  await first.kv.counter('visits').add(5);
  await cluster.runtime.runFor(5000);
  await cluster.settle(first.kv.close());
  const second = cluster.prepare({ codecs, config }, '10.0.0.7');
  // It adds before it has heard of its earlier share.
  const counter = second.kv.counter('visits');
  const adding = counter.add(2);
  await cluster.settle(second.kv.start());
  await cluster.settle(adding);
  await cluster.runtime.runFor(60_000);
  expect([await counter.value(), await stays.kv.counter('visits').value()]).toEqual([7, 7]);
});

test('a counter can be watched', async () => {
  cluster = new TestCluster();
  const node = await cluster.start({ codecs });
  const counter = node.kv.counter('visits');
  const values = counter.watch();
  expect((await values.next()).value).toBe(0);
  await counter.add(3);
  expect((await values.next()).value).toBe(3);
  await values.return(undefined);
});

test('only whole numbers can be added', async () => {
  cluster = new TestCluster();
  const node = await cluster.start({ codecs });
  await expect(node.kv.counter('visits').add(0.5)).rejects.toThrow('not an integer');
});

test('a counter refuses more than all members can read, and keeps its value', async () => {
  cluster = new TestCluster();
  const node = await cluster.start({ codecs });
  const counter = node.kv.counter('visits');
  await counter.add(Number.MAX_SAFE_INTEGER);
  await expect(counter.add(1)).rejects.toThrow('cannot add more than 9007199254740991');
  expect(await counter.value()).toBe(Number.MAX_SAFE_INTEGER);
});

test('a wrong amount or a second argument gets an error that says what to do', async () => {
  cluster = new TestCluster();
  const { kv } = await cluster.start({ codecs });
  for (const amount of [0.5, Number.NaN, 2 ** 53, '1', 1n, null]) {
    await expect(kv.counter('visits').add(amount)).rejects.toMatchObject({
      code: 'ML_KV_INVALID_VALUE',
      message: expect.stringContaining('a smaller unit'),
    });
  }
  expect(() => kv.counter('visits', { ttlMs: 1000 })).toThrow('takes only a key');
  await expect(kv.counters({ ttlMs: 1000 })).rejects.toThrow('ttlMs');
});

test('a counter can go up and down for ever, and a total that has overflowed is not read', async () => {
  cluster = new TestCluster();
  const [a, b] = (await cluster.startMany(2, { codecs })).map(({ kv }) => kv.counter('bytes'));
  const most = Number.MAX_SAFE_INTEGER;
  for (const amount of [most, -most, most, -most, most]) await a.add(amount);
  expect(await a.value()).toBe(most);
  await b.add(2);
  await cluster.runtime.runFor(1000);
  await expect(a.value()).rejects.toMatchObject({ code: 'ML_KV_INVALID_VALUE' });
  await a.add(-3);
  expect(await a.value()).toBe(most - 1);
});

test('counters() lists the totals under a prefix, sorted, without other keys and deleted counters', async () => {
  cluster = new TestCluster();
  const [a, b] = (await cluster.startMany(2, { codecs })).map(({ kv }) => kv);
  for (const key of ['usage/b', 'usage/a', 'usage/gone', 'visits']) await a.counter(key).add(2);
  await b.counter('usage/a').add(3);
  await a.counter('usage/gone').delete();
  await a.values().set('usage/value', 1);
  await cluster.runtime.runFor(1000);
  expect(await b.counters({ prefix: 'usage/' })).toEqual([
    { key: 'usage/a', total: 5 },
    { key: 'usage/b', total: 2 },
  ]);
  expect((await b.counters()).map(({ key }) => key)).toEqual(['usage/a', 'usage/b', 'visits']);
});
