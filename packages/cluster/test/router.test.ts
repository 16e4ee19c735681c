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
  const { world, first, ended, moved } = await withSockets({});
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
  const { world, first, ended } = await withSockets({});
  await world.start(['b'], { meta });
  act(first.cluster);
  await world.runtime.runFor(101);
  expect(ended()).toEqual(KEYS);
});

test('a moved socket refuses writes, and is destroyed after 3 s if nobody reads it', async () => {
  const { world, first, sockets, moved } = await withSockets({});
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

test('with closeMovedSockets: false, moved sockets stay open', async () => {
  const { world, ended, moved } = await withSockets({ closeMovedSockets: false });
  await world.start(['b'], { meta });
  expect(moved()).not.toEqual([]);
  expect(ended()).toEqual([]);
});

/** What a replica does with a request for each key: `here`, or the status of its refusal. */
function answers(world: World, router) {
  const answer = (url: string) =>
    new Promise((resolve) => {
      const response = { writeHead: (status) => ({ end: () => resolve(status) }) };
      const request = { url, headers: {}, headersDistinct: {}, rawHeaders: [], socket: {} };
      router.middleware(request, response, () => resolve('here'));
    });
  return world.runtime.settle(Promise.all(KEYS.map(answer)));
}
const routerOf = ({ cluster }) => ownerRouter(cluster, { key: ({ url }) => url });
const all = (answer: unknown) => KEYS.map(() => answer);

test.each([{}, { http: Number.NaN }, { port: 3000 }])(
  'with the meta %j in all replicas, each key is served in one and refused in the other',
  async (given) => {
    const world = new World();
    const replicas = await world.start(['a', 'b'], { meta: given });
    const [a, b] = replicas.map(routerOf);
    const [atA, atB] = [await answers(world, a), await answers(world, b)];
    expect(new Set(atA)).toEqual(new Set(['here', 503]));
    expect(atB).toEqual(atA.map((answer) => (answer === 'here' ? 503 : 'here')));
    expect(warningsOf(replicas[0])).toEqual([expect.stringContaining('no member has a port')]);
  },
);

test('a port that is a string counts', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  b.cluster.setMeta({ http: '3000' });
  await world.runtime.runFor(1000);
  expect(KEYS.filter(routerOf(a).isMine)).toEqual([]);
});

test('a lone replica serves without a port', async () => {
  const world = new World();
  const [a] = await world.start(['a'], { join: [] });
  expect(await answers(world, routerOf(a))).toEqual(all('here'));
});

test('the replica that has withdrawn its port last serves all keys while it drains', async () => {
  const world = new World();
  const [last, other] = await world.start(['last', 'other', 'worker']);
  const routers = [last, other].map(routerOf);
  for (const [{ cluster }, next] of [
    [last, meta],
    [other, meta],
    [other, {}],
    [last, {}],
  ]) {
    cluster.setMeta(next);
    await world.runtime.runFor(1000);
  }
  expect(await answers(world, routers[0])).toEqual(all('here'));
  expect(await answers(world, routers[1])).toEqual(all(503));
});

test('a replica that has not joined serves no key', async () => {
  const world = new World();
  const [a] = await world.start(['a'], { meta, join: ['10.0.0.9:7946'] });
  expect(await answers(world, routerOf(a))).toEqual(all(503));
});

test('changes that move no key make the router look up no socket', async () => {
  const port = vi.fn((member) => member.meta.http);
  const { world, first } = await withSockets({ port });
  port.mockClear();
  first.cluster.setMeta({ ...meta, load: 1 });
  await world.start(['without-port']);
  expect(port.mock.calls.length).toBeLessThan(KEYS.length);
});

test('a socket is closed if its key comes and goes between two checks', async () => {
  const { world, first, router, moved } = await withSockets({});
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
  const { world, first } = await withSockets({ port });
  await world.start(['b']);
  expect(warningsOf(first)).toContain('ownerRouter: port failed, so moved sockets stay open');
});

test('closeMovedSockets must be a boolean', async () => {
  await expect(withSockets({ closeMovedSockets: 'false' })).rejects.toThrow(
    /ownerRouter: closeMovedSockets .* true or false/,
  );
});
