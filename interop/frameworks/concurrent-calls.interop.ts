// Concurrent calls on different replicas must get the answers that the library's own store gives for some order of them.
// The calls and the latencies are seeded. `SEEDS=20` tries more seeds.
import { promisify } from 'node:util';
import LocalStore from '@fastify/rate-limit/store/LocalStore.js';
import fastifySession from '@fastify/session';
import { sessionStore } from '@ml/cluster/express-session';
import { fastifyRateLimitStore } from '@ml/cluster/fastify-rate-limit';
import { keyvStore } from '@ml/cluster/keyv';
import { throttlerStorage } from '@ml/cluster/nestjs-throttler';
import { rateLimitStore } from '@ml/cluster/rate-limit';
import { rateLimiter } from '@ml/cluster/rate-limiter-flexible';
import { socketIoAdapter } from '@ml/cluster/socket.io';
import { seededRandom, sleep } from '@ml/runtime';
import { ThrottlerStorageService } from '@nestjs/throttler';
import { MemoryStore } from 'express-rate-limit';
import session from 'express-session';
import Keyv5 from 'keyv';
import Keyv6 from 'keyv-6';
import { RateLimiterMemory } from 'rate-limiter-flexible';
import { Server } from 'socket.io';
import { describe, expect, onTestFinished, test } from 'vitest';
import { World } from '../../packages/cluster/test/support/world.ts';

const SEEDS = Array.from({ length: Number(process.env.SEEDS ?? 2) }, (_, at) => at + 1);
const ROUNDS = 60;
const HOUR_MS = 3_600_000;
const ORDERS = ['012', '021', '102', '120', '201', '210'];

const ask = (store, method: string, ...args) => promisify(store[method]).call(store, ...args);

async function start(seed: number) {
  const world = new World(seed, { latencyMs: [0.1, 5] });
  const processes = await world.start(['a', 'b', 'c']);
  const random = seededRandom(seed);
  const pick = (items) => items[random.int(items.length)];
  for (const each of processes) each.setSkewMs(pick([-200, 0, 200]));
  return { runtime: world.runtime, clusters: processes.map(({ cluster }) => cluster), pick };
}

/** Each round has a new key: `prepare`, three of `calls` at once, and `read` on each replica. A call also gets its number. */
async function compare(seed: number, { own, open, prepare, calls, read }) {
  const { runtime, clusters, pick } = await start(seed);
  const ours = clusters.map((cluster) => open(cluster));
  await runtime.runFor(3000);
  for (let round = 0; round < ROUNDS; round += 1) {
    const names = ours.map(() => pick(Object.keys(calls)));
    const possible = [];
    for (const order of ORDERS) {
      const [key, answers] = [`${round}-${order}`, []];
      await prepare(own, key);
      for (const at of order) answers[at] = await calls[names[at]](own, key, Number(at));
      for (const _ of ours) answers.push(await read(own, key));
      possible.push(JSON.stringify(answers));
    }
    const key = String(round);
    await runtime.settle(prepare(pick(ours), key));
    const running = names.map(async (name, at) => {
      await sleep(runtime, pick([0, 0, 1, 3, 8]));
      return await calls[name](ours[at], key, at);
    });
    const answers = await runtime.settle(Promise.all(running));
    for (const store of ours) answers.push(await runtime.settle(read(store, key)));
    expect(possible, `round ${round}: ${names}`).toContain(JSON.stringify(answers));
    await runtime.runFor(pick([0, 0, 3000]));
  }
}

describe.each(SEEDS)('seed %i', (seed) => {
  const sessionOf = (generation: string, user: string) => ({
    cookie: {},
    user,
    __fastifySessionMetadata: { generation },
  });
  const swap = (store, key, from, to, user) =>
    ask(store, 'compareAndSet', key, from, sessionOf(to, user)).then(
      () => 'saved',
      ({ code }) => code,
    );
  const userOf = async (store, key) => (await ask(store, 'get', key))?.user;
  const destroy = (store, key) => ask(store, 'destroy', key);
  const login = async (store, key, at) => [
    await swap(store, key, 'old', `new ${at}`, 'nobody'),
    await swap(store, key, `new ${at}`, `new ${at}`, `user ${at}`),
  ];

  // A login is two calls, between which a destroy could come.
  test.each([
    ['login', 'old', { login }],
    ['login', 'older', { login }],
    ['destroy', 'older', { destroy }],
  ])('@fastify/session: save, regenerate and %s of a session that began as %s', (_, first, more) =>
    compare(seed, {
      own: new fastifySession.MemoryStore(),
      open: sessionStore,
      prepare: async (store, key) => {
        await ask(store, 'set', key, sessionOf(first, 'ann'));
        await swap(store, key, first, 'old', 'ann');
      },
      calls: {
        save: (store, key, at) => swap(store, key, 'old', 'old', `ann ${at}`),
        regenerate: (store, key, at) => swap(store, key, 'old', `new ${at}`, `nobody ${at}`),
        ...more,
      },
      read: userOf,
    }),
  );

  test('express-session', () =>
    compare(seed, {
      own: new session.MemoryStore(),
      open: sessionStore,
      prepare: (store, key) => ask(store, 'set', key, { cookie: {}, user: 'ann' }),
      calls: {
        set: (store, key, at) => ask(store, 'set', key, { cookie: {}, user: at }),
        touch: (store, key) => ask(store, 'touch', key, { cookie: {}, user: 'ann' }),
        get: userOf,
        destroy,
      },
      read: userOf,
    }));

  test.each([false, true])('express-rate-limit, escrow %s', async (escrow) => {
    const limit = escrow ? 12 : 2;
    const init = (store) => store.init({ windowMs: HOUR_MS, limit }) ?? store;
    const own = init(new MemoryStore());
    onTestFinished(() => own.shutdown());
    const hit = async (store, key) => (await store.increment(key)).totalHits <= limit;
    await compare(seed, {
      own,
      open: (cluster) => init(rateLimitStore(cluster, { escrow })),
      prepare: async (store, key) => {
        for (let hits = 1; hits < limit; hits += 1) await hit(store, key);
      },
      calls: {
        hit,
        refund: (store, key) => store.decrement(key),
        reset: (store, key) => store.resetKey(key),
      },
      read: hit,
    });
  });

  test.each([false, true])('@fastify/rate-limit, continueExceeding %s', (continueExceeding) => {
    const hit = (store, key) =>
      new Promise((resolve) =>
        store.incr(key, (error, count) => resolve(error ?? count.current), HOUR_MS, 2),
      );
    return compare(seed, {
      own: new LocalStore(continueExceeding),
      open: (cluster) => new (fastifyRateLimitStore(cluster))({ continueExceeding }),
      prepare: hit,
      calls: { hit },
      read: hit,
    });
  });

  test('@fastify/rate-limit: with continueExceeding, the window outlasts a flood', async () => {
    const { runtime, clusters, pick } = await start(seed);
    const stores = clusters.map(
      (cluster) => new (fastifyRateLimitStore(cluster))({ continueExceeding: true }),
    );
    await runtime.runFor(3000);
    const counts = [];
    for (let hit = 0; hit < 1500; hit += 1) {
      pick(stores).incr('ann', (_, { current }) => counts.push(current), 500, 2);
      await runtime.runFor(1);
    }
    await runtime.runUntil(() => counts.length === 1500, { limitMs: 60_000 });
    expect(counts.filter((count) => count <= 2)).toHaveLength(2);
  });

  test.each([0, 7200])('rate-limiter-flexible, blockDuration %i', (blockDuration) => {
    const options = { points: 3, duration: 3600, blockDuration };
    const consume = (limiter, key) =>
      limiter.consume(key).then(
        ({ remainingPoints }) => remainingPoints,
        (refusal) => refusal.message ?? 'refused',
      );
    const done =
      (method: string, ...args) =>
      async (limiter, key) =>
        void (await limiter[method](key, ...args));
    // The library itself sets a block in a second call, which overwrites a reward in any shared store.
    const refunds = blockDuration === 0 && { reward: done('reward', 1), delete: done('delete') };
    return compare(seed, {
      own: new RateLimiterMemory(options),
      open: (cluster) => rateLimiter(cluster, options),
      prepare: consume,
      calls: { consume, penalty: done('penalty', 1), block: done('block', 7200), ...refunds },
      read: consume,
    });
  });

  test('@nestjs/throttler', () => {
    const own = new ThrottlerStorageService();
    onTestFinished(() => own.onApplicationShutdown());
    const hit = async (storage, key) => {
      const { isBlocked, totalHits } = await storage.increment(key, HOUR_MS, 2, HOUR_MS, 'default');
      return isBlocked || totalHits;
    };
    return compare(seed, { own, open: throttlerStorage, prepare: hit, calls: { hit }, read: hit });
  });

  test.each([
    [5, Keyv5],
    [6, Keyv6],
  ])('Keyv %i', (_version, Keyv) => {
    const get = (cache, key) => cache.get(key);
    return compare(seed, {
      own: new Keyv(),
      open: (cluster) => new Keyv({ store: keyvStore(cluster) }),
      prepare: (cache, key) => cache.set(key, 'first'),
      calls: {
        get,
        set: (cache, key, at) => cache.set(key, at),
        has: (cache, key) => cache.has(key),
        delete: (cache, key) => cache.delete(key),
        clear: (cache) => cache.clear(),
      },
      read: get,
    });
  });

  // Replicas do not agree on one order of their broadcasts, as with Socket.IO's own adapters. So each sender has its own rooms.
  test("Socket.IO: each client gets each sender's packets, in order", async () => {
    const { runtime, clusters, pick } = await start(seed);
    const own = new Server().of('/');
    const ours = clusters.map((cluster) =>
      new Server({ adapter: socketIoAdapter(cluster) }).of('/'),
    );
    const ids = ['ann', 'bob', 'cy', 'di'];
    const connect = (nsp, id: string) => {
      const bySender = [[], [], []];
      nsp.sockets.set(id, {
        id,
        client: { writeToEngine() {} },
        notifyOutgoingListeners: ({ data: [, sender, step] }) => bySender[sender].push(step),
        join: (rooms) => nsp.adapter.addAll(id, new Set(rooms)),
        leave: (room) => nsp.adapter.del(id, room),
      });
      nsp.adapter.addAll(id, new Set([id]));
      return bySender;
    };
    const expected = ids.map((id) => connect(own, id));
    const received = ids.map((id, at) => connect(ours[at % 3], id));
    await runtime.runFor(1000);
    for (let step = 0; step < 10 * ROUNDS; step += 1) {
      const sender = pick([0, 1, 2]);
      const rooms = [`news ${sender}`, `sport ${sender}`];
      const [room, target] = [pick(rooms), pick([...ids, ...rooms])];
      const call = pick([
        (nsp) => nsp.in(target).socketsJoin(room),
        (nsp) => nsp.in(target).socketsLeave(room),
        (nsp) => nsp.to([room, target]).emit('step', sender, step),
        (nsp) => nsp.except(room).emit('step', sender, step),
      ]);
      for (const nsp of [own, ours[sender]]) call(nsp);
      await runtime.runFor(pick([0, 0, 1]));
    }
    await runtime.runFor(1000);
    expect(expected.flat(2).length).toBeGreaterThan(ROUNDS);
    expect(received).toEqual(expected);
  });
});
