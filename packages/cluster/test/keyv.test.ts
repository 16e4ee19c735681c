import { assert, Deferred } from '@ml/runtime';
import Keyv from 'keyv';
import { expect, test } from 'vitest';
import { type ClusterStore, keyvStore } from '../src/adapters/keyv.ts';
import { type Process, World } from './support/world.ts';

interface CacheOf {
  readonly process: Process;
  readonly store: ClusterStore;
  readonly cache: Keyv;
}

async function caches(world: World): Promise<readonly CacheOf[]> {
  return (await world.start(['a', 'b', 'c'])).map(cacheOf);
}

function cacheOf(process: Process): CacheOf {
  const store = keyvStore(process.cluster);
  return { process, store, cache: new Keyv({ store, throwOnErrors: true }) };
}

/** The owner of a key of Keyv, and two others. */
function byOwner(all: readonly CacheOf[], key: string): readonly [CacheOf, CacheOf, CacheOf] {
  const owner = all.find(({ process }) => process.cluster.isMine(`keyv:${key}`));
  const [one, other] = all.filter((each) => each !== owner);
  assert(owner && one && other, 'three processes');
  return [owner, one, other];
}

test('a value is made once for all processes', async () => {
  const world = new World();
  const all = await caches(world);
  const made: string[] = [];
  const gets = all.flatMap(({ store, cache }) =>
    Array.from({ length: 200 }, async (_, at) => {
      const key = `key-${at % 20}`;
      const make = async () => {
        made.push(key);
        await Promise.resolve();
        return `value of ${key}`;
      };
      return [key, await store.fill(cache, key, make)];
    }),
  );
  for (const [key, value] of await world.runtime.settle(Promise.all(gets))) {
    expect(value).toBe(`value of ${key}`);
  }
  expect(made).toHaveLength(20);
});

test('the value null is made once, too', async () => {
  const world = new World();
  let calls = 0;
  const find = async () => {
    calls += 1;
    return null;
  };
  const fills = (await caches(world)).map(({ store, cache }) => store.fill(cache, 'apple', find));
  expect(await world.runtime.settle(Promise.all(fills))).toEqual([null, null, null]);
  expect(calls).toBe(1);
});

test('when the owner of a key is killed, its value is made again', async () => {
  const world = new World();
  const [owner, one, other] = byOwner(await caches(world), 'apple');
  await world.runtime.settle(one.cache.set('apple', 1));
  expect(await world.runtime.settle(other.cache.get('apple'))).toBe(1);
  owner.process.kill();
  const filled = one.store.fill(one.cache, 'apple', () => 2);
  expect(await world.runtime.settle(filled)).toBe(2);
  expect(await world.runtime.settle(other.cache.get('apple'))).toBe(2);
});

test('when the process that makes a value is killed, another one makes it', async () => {
  const world = new World();
  const [owner, one, other] = byOwner(await caches(world), 'apple');
  let started = 0;
  const never = () => {
    started += 1;
    return new Promise<string>(() => {});
  };
  void one.store.fill(one.cache, 'apple', never).catch(() => {});
  await world.runtime.runFor(100);
  const second = other.store.fill(other.cache, 'apple', () => 'made');
  await world.runtime.runFor(1000);
  expect(started).toBe(1);
  one.process.kill();
  expect(await world.runtime.settle(second)).toBe('made');
  expect(await world.runtime.settle(owner.cache.get('apple'))).toBe('made');
});

test('a process that leaves while it makes a value still gets it', async () => {
  const world = new World();
  const [, one] = byOwner(await caches(world), 'apple');
  const price = new Deferred<number>();
  const cache = new Keyv({ store: one.store });
  const filled = one.store.fill(cache, 'apple', () => price.promise);
  await world.runtime.runFor(100);
  await world.runtime.settle(one.process.cluster.leave());
  price.resolve(3);
  expect(await world.runtime.settle(filled)).toBe(3);
});

test('all that wait for a value get the error of the one that makes it', async () => {
  const world = new World();
  const all = await caches(world);
  const price = new Deferred<number>();
  let calls = 0;
  const fail = () => {
    calls += 1;
    return price.promise;
  };
  const fills = all.map(({ store, cache }) => store.fill(cache, 'apple', fail));
  const outcomes = Promise.allSettled(fills);
  await world.runtime.runFor(100);
  price.reject(new RangeError('no such price'));
  for (const outcome of await world.runtime.settle(outcomes)) {
    expect(outcome).toMatchObject({ status: 'rejected', reason: { message: 'no such price' } });
  }
  expect(calls).toBe(1);
});

test('an old value does not come back with an owner that stood still', async () => {
  const world = new World();
  const [owner, one, other] = byOwner(await caches(world), 'apple');
  await world.runtime.settle(one.cache.set('apple', 'old'));
  const frozen = owner.process.freeze();
  await world.runtime.runFor(10_000);
  await world.runtime.settle(one.cache.set('apple', 'new'));
  expect(await world.runtime.settle(other.cache.get('apple'))).toBe('new');
  frozen[Symbol.dispose]();
  await world.runtime.runFor(10_000);
  expect(owner.process.cluster.isMine('keyv:apple')).toBe(true);
  expect(one.process.cluster.isMine('keyv:apple')).toBe(false);
  expect(await world.runtime.settle(one.cache.get('apple'))).toBeUndefined();
});

test('an old value does not come back when a newer owner has died', async () => {
  const world = new World();
  const [process] = await world.start(['early']);
  const first = cacheOf(process);
  const keys = Array.from({ length: 20 }, (_, at) => `key-${at}`);
  for (const key of keys) await world.runtime.settle(first.cache.set(key, 'old'));
  const [newcomer] = await world.start(['late']);
  const late = cacheOf(newcomer);
  const moved = keys.filter((key) => newcomer.cluster.isMine(`keyv:${key}`));
  expect(moved.length).toBeGreaterThan(0);
  for (const key of moved) await world.runtime.settle(late.cache.set(key, 'new'));
  newcomer.kill();
  await world.runtime.runFor(5000);
  for (const key of keys) {
    const expected = moved.includes(key) ? undefined : 'old';
    expect(await world.runtime.settle(first.cache.get(key))).toBe(expected);
  }
});

test('a process holds no more than it is allowed to', async () => {
  const world = new World();
  const [process] = await world.start(['a']);
  const cache = new Keyv({ store: keyvStore(process.cluster, { maxBytes: 10_000 }) });
  for (let at = 0; at < 100; at += 1) {
    await world.runtime.settle(cache.set(`key-${at}`, 'x'.repeat(1000)));
  }
  const values = await world.runtime.settle(
    cache.get(Array.from({ length: 100 }, (_, at) => `key-${at}`)),
  );
  expect(values.filter((value) => value !== undefined)).toHaveLength(8);
  expect(values.at(-1)).toBeDefined();
});

test('a cache can be listed and cleared although a process has no store', async () => {
  const world = new World();
  const [one, two] = await world.start(['web-1', 'web-2', 'worker']);
  const [first, second] = [one, two].map((process) => cacheOf(process).cache);
  const keys = Array.from({ length: 20 }, (_, at) => `key-${at}`);
  await world.runtime.settle(Promise.all(keys.map((key) => first?.set(key, 1))));
  const list = async () => {
    const found: unknown[] = [];
    for await (const [key] of second?.iterator?.({}) ?? []) found.push(key);
    return found;
  };
  expect(new Set(await world.runtime.settle(list()))).toEqual(new Set(keys));
  await world.runtime.settle(Promise.resolve(second?.clear()));
  expect(await world.runtime.settle(list())).toEqual([]);
});
