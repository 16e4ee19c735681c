import { promisify } from 'node:util';
import type { SessionData } from 'express-session';
import { expect, test } from 'vitest';
import { type SessionStoreOptions, sessionStore } from '../../src/adapters/express-session.ts';
import { MapLimitError } from '../../src/errors.ts';
import { contextOf } from '../../src/peers/context.ts';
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
    compareAndSet: run(promisify(store.compareAndSet.bind(store))),
    touch: run(promisify(store.touch.bind(store))),
    destroyUser: run(store.destroyUser.bind(store)),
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

test('compareAndSet replaces only a live session of the expected generation', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [one, other] = [storeOf(world, a), storeOf(world, b)];
  const next = { ...ANN, __fastifySessionMetadata: { generation: 'next' } };
  const refusal = { code: 'ENOENT' };
  await expect(one.compareAndSet('id', 'id', ANN)).rejects.toMatchObject(refusal);
  await one.set('id', ANN);
  await other.compareAndSet('id', 'id', next);
  await expect(one.compareAndSet('id', 'id', ANN)).rejects.toMatchObject(refusal);
  expect(await one.get('id')).toEqual(next);
  await one.destroy('id');
  await expect(other.compareAndSet('id', 'next', next)).rejects.toMatchObject(refusal);
  expect(await one.get('id')).toBeNull();
});

test('errors reach the callback, and wrong options are refused', async () => {
  const world = new World();
  const [a] = await world.start(['a'], { maps: { maxItemBytes: 10 } });
  await expect(storeOf(world, a).set('id', ANN)).rejects.toThrow('maps.maxItemBytes is 10');
  expect(() => sessionStore(a.cluster, { ttlMs: 0 })).toThrow('ttlMs is 0');
  expect(() => sessionStore(a.cluster, { ttl: 1 } as object)).toThrow('unknown option "ttl"');
});

test('a session that was only touched has a current cookie, and survives an explicit save', async () => {
  const world = new World();
  const store = storeOf(world, (await world.start(['a']))[0]);
  const renewed = () => ({
    cookie: { originalMaxAge: 6000, expires: new Date(world.runtime.clock.unixMs() + 6000) },
  });
  await store.set('id', renewed());
  for (const _ of [1, 2]) {
    await world.runtime.runFor(4000);
    await store.touch('id', renewed());
  }
  const session = await store.get('id');
  expect(session.cookie.expires).toBe(renewed().cookie.expires.toISOString());
  await store.set('id', session);
  expect(await store.get('id')).not.toBeNull();
});

test('requests in quick succession are no writes', async () => {
  const world = new World();
  const [a] = await world.start(['a', 'b']);
  const store = storeOf(world, a);
  await store.set('id', ANN);
  const changes = a.cluster.map('express-session').changes();
  await world.runtime.runFor(1000);
  await store.touch('id', ANN);
  await store.destroy('id');
  expect((await changes.next()).value).toMatchObject({ type: 'delete' });
});

test('logins leave no record, and logouts hold beyond the limits of a map', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b'], { maps: { maxMapItems: 2 } });
  const [store, other] = [storeOf(world, a), storeOf(world, b)];
  await store.destroy('never saved');
  expect(await a.cluster.map('express-session:destroyed').size()).toBe(0);
  for (const id of ['1', '2', '3']) {
    await store.set(id, ANN);
    const slower = await other.load(id);
    await store.destroy(id);
    await other.set(id, slower);
    expect(await store.get(id)).toBeNull();
  }
});

test('a logout holds although the memory for writes was used up at the time', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b'], { memory: { maxBytes: 100_000 } });
  const [store, other] = [storeOf(world, a), storeOf(world, b)];
  await store.set('id', ANN);
  const slower = await other.load('id');
  const filler = a.cluster.map('filler');
  await filler.set('large', 'x'.repeat(5000));
  const fill = async () => {
    for (let at = 0; ; at += 1) await filler.set(`${at}`, 0);
  };
  await expect(fill()).rejects.toThrow('memory.maxBytes');
  await store.destroy('id');
  await world.runtime.settle(filler.delete('large', { waitForReplicas: true }));
  await other.set('id', slower);
  expect(await store.get('id')).toBeNull();
});

test('a logout fails if even the reserve has no memory for its record', async () => {
  const world = new World();
  const [a] = await world.start(['a'], { memory: { maxBytes: 100_000 } });
  const store = storeOf(world, a);
  await store.set('id', ANN);
  contextOf(a.cluster, 'test').memory.add(() => 200_000, false);
  await expect(store.destroy('id')).rejects.toThrow(MapLimitError);
  expect(await store.get('id')).toBeNull();
});

test('destroyUser ends the sessions of one user for good, and lets that user log in again', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [one, other] = [a, b].map((each) => storeOf(world, each, { userOf: ({ user }) => user }));
  const bob = { ...ANN, user: 'bob' };
  await storeOf(world, a).set('older', ANN);
  await one.set('phone', ANN);
  await one.set('bob', bob);
  const slower = await other.load('phone');
  await one.destroyUser('ann');
  await other.set('phone', slower);
  await other.set('new', ANN);
  const sessions = [];
  for (const id of ['older', 'phone', 'bob', 'new']) sessions.push(await one.get(id));
  expect(sessions).toEqual([null, null, bob, ANN]);
  await expect(storeOf(world, a).destroyUser('ann')).rejects.toThrow('userOf');
});

const inGeneration = (generation: string, user: string) => ({
  ...ANN,
  user,
  __fastifySessionMetadata: { generation },
});

test('a regenerated session outlasts later saves of the old one across a partition', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [one, other] = [storeOf(world, a), storeOf(world, b)];
  await one.set('id', inGeneration('0', 'ann'));
  await one.compareAndSet('id', '0', inGeneration('1', 'ann'));
  const cut = world.network.partition([a.host], [b.host]);
  await world.runtime.runFor(20_000);
  for (let at = 1; at < 9; at += 1)
    await one.compareAndSet('id', `${at}`, inGeneration(`${at + 1}`, 'nobody'));
  await one.compareAndSet('id', '9', inGeneration('9', 'bob'));
  await world.runtime.runFor(1000);
  await other.compareAndSet('id', '1', inGeneration('1', 'ann'));
  cut[Symbol.dispose]();
  await world.runtime.runFor(120_000);
  for (const store of [one, other]) expect(await store.get('id')).toEqual(inGeneration('9', 'bob'));
});

test('a regeneration fails if there is no room to record it', async () => {
  const world = new World();
  const [a] = await world.start(['a'], { maps: { maxMapItems: 2 } });
  const store = storeOf(world, a);
  for (const id of ['first', 'second']) await store.set(id, inGeneration('0', 'ann'));
  await store.compareAndSet('first', '0', inGeneration('1', 'nobody'));
  await expect(store.compareAndSet('second', '0', inGeneration('1', 'nobody'))).rejects.toThrow(
    'maps.maxMapItems is 2',
  );
});

test('a member that knows only the map of sessions shares their regenerations', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [store, map] = [storeOf(world, a), b.cluster.map('express-session')];
  await store.set('id', ANN);
  await store.compareAndSet('id', 'id', inGeneration('1', 'bob'));
  await world.runtime.runFor(1000);
  expect(await world.runtime.settle(map.get('id'))).toEqual(inGeneration('1', 'bob'));
  await world.runtime.settle(map.set('id', inGeneration('2', 'nobody'), { waitForReplicas: true }));
  expect(await store.get('id')).toEqual(inGeneration('2', 'nobody'));
});
