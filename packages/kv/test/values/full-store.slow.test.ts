import { afterEach, beforeEach, expect, test } from 'vitest';
import { PORT, TestCluster } from '../support/cluster.ts';

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
});
afterEach(() => cluster.close());

const config = { join: [`10.0.0.1:${PORT}`] };
const INCOMPLETE = { code: 'ML_KV_INCOMPLETE' };

test("a newcomer without room for the cluster's values reads none as absent, until they fit", async () => {
  const values = (await cluster.start()).kv.values();
  await values.set('small', 1);
  await values.set('large', 'x'.repeat(20_000));
  const own = (await cluster.start({ config, more: { maxBytes: 10_000 } })).kv.values();
  await values.set('later', 2);
  await cluster.runtime.runFor(2000);
  expect(await own.get('later')).toBe(2);
  await expect(own.get('large')).rejects.toMatchObject(INCOMPLETE);
  await expect(own.list()).rejects.toMatchObject(INCOMPLETE);
  await expect(own.watch().next()).rejects.toMatchObject(INCOMPLETE);

  await values.delete('large');
  await cluster.runtime.runFor(90_000);
  expect([await own.get('small'), await own.get('large')]).toEqual([1, undefined]);
});

test('nor does a counter that found no room read 0', async () => {
  const { kv } = await cluster.start();
  for (const name of ['a', 'b', 'c']) await kv.counter(name).add(5);
  const own = (await cluster.start({ config, more: { maxKeys: 2 } })).kv;
  const reads = await Promise.allSettled(['a', 'b', 'c'].map((name) => own.counter(name).value()));
  expect(new Set(reads.map(({ value, reason }) => value ?? reason.code))).toEqual(
    new Set([5, INCOMPLETE.code]),
  );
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
