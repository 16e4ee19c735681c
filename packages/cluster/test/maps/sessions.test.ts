import { promisify } from 'node:util';
import type { SessionData } from 'express-session';
import { expect, test } from 'vitest';
import { type SessionStoreOptions, sessionStore } from '../../src/adapters/express-session.ts';
import { type Process, World } from '../support/world.ts';

const ANN = { cookie: { originalMaxAge: null }, user: 'ann' } as SessionData;

function storeOf(world: World, { cluster }: Process, options?: SessionStoreOptions) {
  const store = sessionStore(cluster, options);
  const run =
    <Args extends unknown[], Result>(call: (...args: Args) => Promise<Result>) =>
    (...args: Args) =>
      world.runtime.settle(call(...args));
  return {
    get: run(promisify(store.get.bind(store))),
    load: run(promisify(store.load.bind(store))),
    set: run(promisify(store.set.bind(store))),
    touch: run(promisify(store.touch.bind(store))),
    destroy: run(promisify(store.destroy.bind(store))),
  };
}

test('a session lives as long as it is used, and expires on all members', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [one, other] = [storeOf(world, a, { ttlMs: 10_000 }), storeOf(world, b, { ttlMs: 10_000 })];
  await one.set('id', ANN);
  await world.runtime.runFor(8000);
  await other.touch('id', ANN);
  await world.runtime.runFor(8000);
  expect(await one.get('id')).toEqual(ANN);
  await world.runtime.runFor(2100);
  expect([await one.get('id'), await other.get('id')]).toEqual([null, null]);
});

test("the cookie's expiry decides, if it has one", async () => {
  const world = new World();
  const [a] = await world.start(['a']);
  const store = storeOf(world, a);
  const until = (ms: number): SessionData => ({
    cookie: { originalMaxAge: ms, expires: new Date(world.runtime.clock.unixMs() + ms) },
  });
  await store.set('soon', until(5000));
  await store.set('past', until(-1));
  expect([await store.get('soon'), await store.get('past')]).toEqual([expect.anything(), null]);
  await world.runtime.runFor(5001);
  expect(await store.get('soon')).toBeNull();
});

test('a logout holds although the other side of a partition saves the session later', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [one, other] = [storeOf(world, a), storeOf(world, b)];
  await one.set('id', ANN);
  const cut = world.network.partition([a.host], [b.host]);
  await one.destroy('id');
  await world.runtime.runFor(5000);
  await other.set('id', (await other.load('id')) ?? expect.unreachable());
  cut[Symbol.dispose]();
  await world.runtime.runFor(20_000);
  expect(await a.cluster.map('express-session').has('id')).toBe(true);
  expect([await one.get('id'), await other.get('id')]).toEqual([null, null]);

  await other.set('id', ANN);
  expect(await one.get('id')).toEqual(ANN);
});

test('errors reach the callback, and wrong options are refused', async () => {
  const world = new World();
  const [a] = await world.start(['a'], { maps: { maxItemBytes: 10 } });
  await expect(storeOf(world, a).set('id', ANN)).rejects.toThrow('maps.maxItemBytes is 10');
  expect(() => sessionStore(a.cluster, { ttlMs: 0 })).toThrow('ttlMs is 0');
  expect(() => sessionStore(a.cluster, { ttl: 1 } as object)).toThrow('unknown option "ttl"');
});
