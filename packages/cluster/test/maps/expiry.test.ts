import { expect, test } from 'vitest';
import { World } from '../support/world.ts';

test('an item expires everywhere at the same time, also on a late member with a wrong clock', async () => {
  const world = new World();
  const [a] = await world.start(['a']);
  await a.cluster.map('m').set('brief', 1, { ttlMs: 10_000 });
  await a.cluster.map('m').set('lasting', 1, { ttlMs: 10_000 });
  await a.cluster.map('m').set('lasting', 2);
  const endsAt = world.runtime.now + 10_000;
  const [b] = await world.start(['b']);
  b.setSkewMs(3_600_000);
  const seen = () =>
    Promise.all(
      [a, b].map(async ({ cluster }) => {
        const map = cluster.map('m');
        return [await map.has('brief'), (await map.entries()).size, await map.size()];
      }),
    );
  await world.runtime.runFor(endsAt - world.runtime.now - 10);
  expect(await seen()).toEqual(Array(2).fill([true, 2, 2]));
  await world.runtime.runFor(20);
  expect(await seen()).toEqual(Array(2).fill([false, 1, 1]));
});

test('an expired item does not uncover the older value of a member that was cut off', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  await world.runtime.settle(a.cluster.map('m').set('x', 'old', { waitForReplicas: true }));
  const cut = world.network.partition([a.host], [b.host]);
  await world.runtime.runFor(5000);
  await a.cluster.map('m').set('x', 'new', { ttlMs: 1000 });
  await world.runtime.runFor(5000);
  cut[Symbol.dispose]();
  await world.runtime.runFor(15_000);
  for (const { cluster } of [a, b]) expect(await cluster.map('m').size()).toBe(0);
});

test('a touch outlasts an expiry elsewhere, but not a write that it has not seen', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [one, other] = [a.cluster.map('m'), b.cluster.map('m')];
  const keys = ['used', 'deleted', 'changed'];
  for (const key of keys) await one.set(key, 'old', { ttlMs: 8000 });
  await world.runtime.runFor(100);
  const cut = world.network.partition([a.host], [b.host]);
  await one.delete('deleted');
  await one.set('changed', 'new');
  await world.runtime.runFor(5000);
  for (const key of keys) expect(await other.touch(key, 60_000)).toBe(true);
  expect(await other.touch('absent', 60_000)).toBe(false);
  await world.runtime.runFor(5000);
  cut[Symbol.dispose]();
  await world.runtime.runFor(15_000);
  for (const map of [one, other]) {
    expect(Object.fromEntries(await map.entries())).toEqual({ used: 'old', changed: 'new' });
  }
  await world.runtime.runFor(40_100);
  expect(await one.has('used')).toBe(false);
});

test('a stream has each change of its map, until the cluster closes', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const changes = b.cluster.map('m').changes();
  const map = a.cluster.map('m');
  await map.set('x', { n: 1 }, { ttlMs: 500 });
  await map.delete('absent');
  await a.cluster.map('other').set('y', 1);
  await world.runtime.runFor(2000);
  await b.cluster.map('m').set('z', 2);
  await world.runtime.settle(b.cluster.close());
  const seen = [];
  for await (const change of changes) seen.push(change);
  expect(seen).toEqual([
    { type: 'set', key: 'x', value: { n: 1 } },
    { type: 'delete', key: 'x' },
    { type: 'set', key: 'z', value: 2 },
  ]);
  await expect(b.cluster.map('m').get('z')).rejects.toMatchObject({ code: 'ML_KV_CLOSED' });
});

test('a slow reader is told how many changes it has missed', async () => {
  const [a] = await new World().start(['a']);
  const map = a.cluster.map('m');
  const changes = map.changes();
  for (let at = 0; at < 10_005; at += 1) await map.set('x', at);
  for (let at = 0; at < 10_000; at += 1) await changes.next();
  expect((await changes.next()).value).toEqual({ type: 'dropped', count: 5 });
});
