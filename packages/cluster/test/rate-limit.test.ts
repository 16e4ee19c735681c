import { expect, test } from 'vitest';
import { rateLimitStore } from '../src/adapters/rate-limit.ts';
import { MemberGoneError } from '../src/index.ts';
import { World } from './support/world.ts';

test('hits are counted over all processes, and start again after the window', async () => {
  const world = new World();
  const stores = (await world.start(['a', 'b', 'c'])).map(({ cluster }) => rateLimitStore(cluster));
  const hit = async () => {
    const all = stores.flatMap((store) => Array.from({ length: 50 }, () => store.increment('ann')));
    const infos = await world.runtime.settle(Promise.all(all));
    return infos.map(({ totalHits }) => totalHits).sort((a, b) => a - b);
  };
  const expected = Array.from({ length: 150 }, (_, at) => at + 1);
  expect(await hit()).toEqual(expected);
  await world.runtime.runFor(59_000);
  expect((await hit())[0]).toBe(151);
  await world.runtime.runFor(1100);
  expect(await hit()).toEqual(expected);
});

test('a second limit needs a name, and the error says so', async () => {
  const world = new World();
  const [{ cluster }] = await world.start(['a']);
  rateLimitStore(cluster);
  expect(() => rateLimitStore(cluster)).toThrow("give this one another, such as { name: 'login' }");
  rateLimitStore(cluster, { name: 'login' });
});

test('a hit can be taken back, and a client can start again', async () => {
  const world = new World();
  const [a, b] = (await world.start(['a', 'b'])).map(({ cluster }) => rateLimitStore(cluster));
  const now = () => world.runtime.settle(Promise.resolve(b?.get?.('ann')));
  expect(await now()).toBeUndefined();
  await world.runtime.settle(Promise.all([a?.increment('ann'), b?.increment('ann')]));
  await world.runtime.settle(Promise.resolve(a?.decrement('ann')));
  expect(await now()).toMatchObject({ totalHits: 1 });
  await world.runtime.settle(Promise.resolve(a?.resetKey('ann')));
  expect(await now()).toBeUndefined();
  await world.runtime.settle(Promise.resolve(a?.decrement('ann')));
  expect(await now()).toBeUndefined();
});

test('when the owner of a client is killed, another process counts on, from 0', async () => {
  const world = new World();
  const processes = await world.start(['a', 'b', 'c']);
  const stores = processes.map(({ cluster }) => rateLimitStore(cluster));
  const ownerAt = processes.findIndex(({ cluster }) => cluster.isMine('ann'));
  const other = stores[(ownerAt + 1) % 3];
  const hit = () => world.runtime.settle(Promise.resolve(other?.increment('ann')));
  await hit();
  expect(await hit()).toMatchObject({ totalHits: 2 });
  processes[ownerAt]?.kill();
  expect(await hit()).toMatchObject({ totalHits: 1 });
});

test('a process that has left does not wait for others: it reports an error at once', async () => {
  const world = new World();
  const [a] = await world.start(['a', 'b']);
  const store = rateLimitStore(a.cluster);
  await world.runtime.settle(a.cluster.leave());
  await expect(store.increment('ann')).rejects.toThrow(MemberGoneError);
});

test('a process whose join list has dead addresses delays no requests of others while it starts', async () => {
  const world = new World();
  const [{ cluster }] = await world.start(['a']);
  const store = rateLimitStore(cluster);
  const dead = Array.from({ length: 5 }, (_, at) => `10.9.9.${at}:7946`);
  void world.startOne('b', { join: ['10.0.0.1:7946', ...dead] }).then((b) => {
    rateLimitStore(b.cluster);
  });
  let done = 0;
  for (let at = 0; at < 120; at += 1) {
    void Promise.resolve(store.increment(`client-${at}`)).then(() => {
      done += 1;
    });
    await world.runtime.runFor(100);
    expect(done).toBe(at + 1);
  }
  expect(cluster.members).toHaveLength(2);
});

test('a process without the store delays no requests of others while it starts', async () => {
  const world = new World();
  const [{ cluster }] = await world.start(['web']);
  const store = rateLimitStore(cluster);
  void world.startOne('worker');
  let done = 0;
  for (let at = 0; at < 50; at += 1) {
    void Promise.resolve(store.increment(`client-${at}`)).then(() => {
      done += 1;
    });
    await world.runtime.runFor(100);
    expect(done).toBe(at + 1);
  }
  expect(cluster.members).toHaveLength(2);
});

test('processes without the store own no counters, until they have it', async () => {
  const world = new World();
  const [one, two, { cluster: late }] = await world.start(['web-1', 'web-2', 'worker']);
  const stores = [one, two].map(({ cluster }) => rateLimitStore(cluster));
  const clients = Array.from({ length: 30 }, (_, at) => `client-${at}`);
  const hitAll = async () => {
    const hits = stores.flatMap((store) => clients.map((client) => store.increment(client)));
    const infos = await world.runtime.settle(Promise.all(hits));
    return infos.map(({ totalHits }) => totalHits).sort((a, b) => a - b);
  };
  const counts = (...hits: readonly number[]) => hits.flatMap((hit) => clients.map(() => hit));
  expect(await hitAll()).toEqual(counts(1, 2));

  stores.push(rateLimitStore(late));
  await world.runtime.runFor(100);
  const moved = clients.filter((client) => late.isMine(client));
  expect(moved.length).toBeGreaterThan(0);
  for (const client of clients) {
    const info = await world.runtime.settle(Promise.resolve(stores[0]?.get?.(client)));
    expect(info?.totalHits).toBe(moved.includes(client) ? undefined : 2);
  }
});
