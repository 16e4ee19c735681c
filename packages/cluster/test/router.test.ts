import { PassThrough } from 'node:stream';
import { expect, test, vi } from 'vitest';
import { ownerRouter } from '../src/adapters/http/node-router.ts';
import { World, warningsOf } from './support/world.ts';

const KEYS = Array.from({ length: 60 }, (_, at) => `room-${at}`);
const meta = { http: 3000 };

/** A sole member, with an upgraded socket for each key. */
async function withSockets(options: object) {
  const world = new World();
  const [first] = await world.start(['a'], { meta, join: [] });
  const router = ownerRouter(first.cluster, { key: ({ url }) => url, ...options });
  const sockets = new Map(KEYS.map((key) => [key, new PassThrough()]));
  const onUpgrade = router.upgrade(() => {});
  for (const [url, socket] of sockets) onUpgrade({ url, headers: {} }, socket, Buffer.alloc(0));
  await world.runtime.runFor(1000);
  const ended = () => KEYS.filter((key) => sockets.get(key).writableEnded);
  const moved = () => KEYS.filter((key) => !router.isMine(key));
  return { world, first, router, sockets, ended, moved };
}

test('isMine skips members without a port, and follows setMeta() at once', async () => {
  const world = new World();
  const clusters = (await world.start(['a', 'b', 'c'])).map(({ cluster }) => cluster);
  const [a, b, c] = clusters.map((cluster) => ownerRouter(cluster, { key: () => undefined }));
  expect(KEYS.filter(c.isMine)).toEqual(KEYS);

  for (const cluster of clusters.slice(0, 2)) cluster.setMeta(meta);
  await world.runtime.runFor(3000);
  expect(KEYS.filter((key) => clusters[2].isMine(key))).not.toEqual([]);
  expect(KEYS.filter(c.isMine)).toEqual([]);
  expect(KEYS.filter(a.isMine)).toEqual(KEYS.filter((key) => !b.isMine(key)));

  expect(KEYS.filter(a.isMine)).not.toEqual([]);
  clusters[0].setMeta({});
  expect(KEYS.filter(a.isMine)).toEqual([]);
});

test('a newcomer closes the sockets of its keys, but only once it has a port', async () => {
  const { world, first, ended, moved } = await withSockets({ closeMovedSockets: true });
  const [second] = await world.start(['b']);
  expect(ended()).toEqual([]);
  second.cluster.setMeta(meta);
  await world.runtime.runFor(1000);
  expect(ended()).toEqual(moved());
  expect(ended().length).toBeGreaterThan(0);
  expect(ended().length).toBeLessThan(KEYS.length);
  expect(warningsOf(first)).toEqual([]);
});

test.for([
  ['withdraws its port', (cluster) => cluster.setMeta({})],
  ['leaves', (cluster) => void cluster.leave()],
])('a member that %s closes its sockets within 100 ms', async ([, act]) => {
  const { world, first, ended } = await withSockets({ closeMovedSockets: true });
  await world.start(['b'], { meta });
  act(first.cluster);
  await world.runtime.runFor(101);
  expect(ended()).toEqual(KEYS);
});

test('a moved socket refuses writes, and is destroyed after 3 s if nobody reads it', async () => {
  const { world, first, sockets, moved } = await withSockets({ closeMovedSockets: true });
  const [second] = await world.start(['b']);
  second.cluster.setMeta(meta);
  await world.runtime.runFor(1000);
  const [key] = KEYS.filter((each) => !moved().includes(each));
  const socket = sockets.get(key);

  first.cluster.setMeta({});
  await world.runtime.runFor(2999);
  const error = await new Promise((resolve) => socket.write('late', resolve));
  expect(error).toMatchObject({ message: 'the key has moved' });
  expect(socket.destroyed).toBe(false);
  await world.runtime.runFor(102);
  expect(socket.destroyed).toBe(true);
});

test.for([
  [undefined, [expect.stringContaining('set closeMovedSockets: true')]],
  [false, []],
])('with closeMovedSockets: %s, moved sockets stay open', async ([closeMovedSockets, warnings]) => {
  const { world, first, ended, moved } = await withSockets({ closeMovedSockets });
  expect(warningsOf(first)).toEqual([]);
  await world.start(['b'], { meta });
  await world.start(['c'], { meta });
  expect(moved()).not.toEqual([]);
  expect(ended()).toEqual([]);
  expect(warningsOf(first)).toEqual(warnings);
});

test('after its warning, the router no longer calls port for open sockets', async () => {
  const port = vi.fn((member) => member.meta.http);
  const { world, first } = await withSockets({ port });
  await world.start(['b'], { meta });
  expect(warningsOf(first)).toHaveLength(1);
  port.mockClear();
  await world.start(['c'], { meta });
  expect(port).toHaveBeenCalledTimes(0);
});

test('changes that move no key make the router look up no socket', async () => {
  const port = vi.fn((member) => member.meta.http);
  const { world, first } = await withSockets({ closeMovedSockets: true, port });
  port.mockClear();
  first.cluster.setMeta({ ...meta, load: 1 });
  await world.start(['without-port']);
  expect(port.mock.calls.length).toBeLessThan(KEYS.length);
});

test('a socket is closed if its key comes and goes between two checks', async () => {
  const { world, first, router, moved } = await withSockets({ closeMovedSockets: true });
  await world.start(['b'], { meta });
  const url = KEYS.find(router.isMine);
  first.cluster.setMeta({});
  await world.runtime.runFor(150);
  first.cluster.setMeta(meta);
  const socket = new PassThrough();
  await new Promise((resolve) => router.upgrade(resolve)({ url, headers: {} }, socket));
  first.cluster.setMeta({});
  await world.runtime.runFor(101);
  expect(moved()).toContain(url);
  expect(socket.writableEnded).toBe(true);
});

test('a port function that throws for a newcomer is logged, and ends no process', async () => {
  const port = (member) => member.meta.http.valueOf();
  const { world, first } = await withSockets({ closeMovedSockets: true, port });
  await world.start(['b']);
  expect(warningsOf(first)).toContain('ownerRouter: port failed, so moved sockets stay open');
});

test('closeMovedSockets must be a boolean', async () => {
  await expect(withSockets({ closeMovedSockets: 'false' })).rejects.toThrow(
    /ownerRouter: closeMovedSockets .* true or false/,
  );
});
