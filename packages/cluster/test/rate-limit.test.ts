import { memoryMetrics } from '@ml/metrics';
import { sleep } from '@ml/runtime';
import type { Store } from 'express-rate-limit';
import { expect, test } from 'vitest';
import { rateLimitStore } from '../src/adapters/rate-limit.ts';
import { MemberGoneError } from '../src/index.ts';
import { changedTransport } from './support/changed-transport.ts';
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

test('when the owner of a client is killed, its backup counts on', async () => {
  const world = new World();
  const processes = await world.start(['a', 'b', 'c']);
  const stores = processes.map(({ cluster }) => rateLimitStore(cluster));
  const ownerAt = processes.findIndex(({ cluster }) => cluster.isMine('ann'));
  const other = stores[(ownerAt + 1) % 3];
  const hit = () => world.runtime.settle(Promise.resolve(other?.increment('ann')));
  await hit();
  expect(await hit()).toMatchObject({ totalHits: 2 });
  await world.runtime.runFor(100);
  processes[ownerAt]?.kill();
  expect(await hit()).toMatchObject({ totalHits: 3 });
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
    expect(info?.totalHits).toBe(2);
  }
});

const clients = Array.from({ length: 60 }, (_, at) => `client-${at}`);

/** The distinct counts after one more hit of each client. */
async function hitAll(world: World, store: Store): Promise<readonly number[]> {
  const infos = await world.runtime.settle(Promise.all(clients.map((key) => store.increment(key))));
  return [...new Set(infos.map(({ totalHits }) => totalHits))];
}

test('counters move to a new process and from a leaving one, and keep their windows', async () => {
  const world = new World();
  const [old] = await world.start(['old']);
  const first = rateLimitStore(old.cluster);
  await hitAll(world, first);
  const endsAt = world.runtime.now + 60_000;
  const [{ cluster }] = await world.start(['new']);
  const second = rateLimitStore(cluster);
  expect(await hitAll(world, second)).toEqual([2]);
  await world.runtime.settle(old.cluster.leave());
  old.kill();
  await world.runtime.runFor(endsAt - 100 - world.runtime.now);
  expect(await hitAll(world, second)).toEqual([3]);
  await world.runtime.runFor(200);
  expect(await hitAll(world, second)).toEqual([1]);
});

test('the hits on both sides of a partition are added when it heals', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [left, right] = [rateLimitStore(a.cluster), rateLimitStore(b.cluster)];
  await hitAll(world, left);
  const cut = world.network.partition([a.host], [b.host]);
  await world.runtime.runFor(4000);
  await hitAll(world, left);
  await hitAll(world, right);
  cut[Symbol.dispose]();
  await world.runtime.runFor(10_000);
  expect(await hitAll(world, left)).toEqual([4]);
});

test('hits that waited for a paused owner count once', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [store] = [rateLimitStore(a.cluster), rateLimitStore(b.cluster)];
  await hitAll(world, store);
  const frozen = b.freeze();
  await hitAll(world, store);
  frozen[Symbol.dispose]();
  await world.runtime.runFor(5000);
  expect(await hitAll(world, store)).toEqual([3]);
});

test('a key is the same counter through each process, whatever its type or text', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const stores = [rateLimitStore(a.cluster), rateLimitStore(b.cluster)];
  const long = 'x'.repeat(300);
  const keys = [42, 43n, undefined, '', long, `\uFEFF${long}`, `\uD800${long}`, `\uDC80${long}`];
  for (const [at, store] of stores.entries()) {
    // As a program in JavaScript calls it.
    const hits = keys.map((key) => store.increment(key as string));
    const infos = await world.runtime.settle(Promise.all(hits));
    expect(infos.map(({ totalHits }) => totalHits)).toEqual(keys.map(() => at + 1));
  }
});

test('resetAll() resets the counters of all processes', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [store] = [rateLimitStore(a.cluster), rateLimitStore(b.cluster)];
  await hitAll(world, store);
  await world.runtime.settle(Promise.resolve(store.resetAll?.()));
  expect(await hitAll(world, store)).toEqual([1]);
});

test('a full store logs and counts the live counters that it evicts, and frees expired ones', async () => {
  const world = new World();
  const metrics = memoryMetrics();
  const [{ cluster, log }] = await world.start(['a'], { metrics });
  const labels = { store: 'rate-limit/default' };
  await hitAll(world, rateLimitStore(cluster, { maxBytes: 50 * 309 }));
  expect(metrics.value('ml_cluster_store_entries', labels)).toBe(50);
  expect(metrics.value('ml_cluster_store_evictions_total', labels)).toBe(10);
  expect(log.lines.filter(({ message }) => message.includes('raise maxBytes'))).toHaveLength(1);
  await world.runtime.runFor(61_000);
  expect(metrics.value('ml_cluster_store_entries', labels)).toBe(0);
  expect(() => rateLimitStore(cluster, { name: 'login', maxBytes: 0 })).toThrow('maxBytes is 0');
});

test('a process that has its store before it joins waits for its counters, also on a slow link', async () => {
  const world = new World();
  const [old] = await world.start(['old']);
  await hitAll(world, rateLimitStore(old.cluster));
  const inner = world.network.transport({ host: '10.0.1.1', port: 7946 });
  const transport = changedTransport(inner, {
    dial: async (to, options) => {
      if (options.type === 'messages') await sleep(world.runtime, 4000);
      return await inner.dial(to, options);
    },
  });
  const [{ cluster }] = await world.start(['new'], { transport, join: [] });
  const store = rateLimitStore(cluster);
  await world.runtime.settle(Promise.resolve(cluster.kv.memberlist?.join([old.cluster.address])));
  expect(await hitAll(world, store)).toEqual([2]);
});
