import Keyv from 'keyv';
import { Server } from 'socket.io';
import { expect, test } from 'vitest';
import { sessionStore } from '../src/adapters/express-session.ts';
import { fastifyRateLimitStore } from '../src/adapters/fastify-rate-limit.ts';
import { keyvStore } from '../src/adapters/keyv.ts';
import { throttlerStorage } from '../src/adapters/nestjs-throttler.ts';
import { rateLimitStore } from '../src/adapters/rate-limit.ts';
import { rateLimiter } from '../src/adapters/rate-limiter-flexible.ts';
import { socketIoAdapter } from '../src/adapters/socket-io/socket-io.ts';
import { World, warningsOf } from './support/world.ts';

const UNSET = Number.NaN;

async function run(program, value) {
  const world = new World();
  const [a] = await world.start(['a'], { join: [] });
  const result = await world.runtime.settle(Promise.resolve(program(a.cluster, value)));
  return { result, warnings: warningsOf(a) };
}

function fastifyHit(cluster, windowMs, max) {
  const store = new (fastifyRateLimitStore(cluster))({});
  return new Promise((resolve) => store.incr('ann', (_, { ttl }) => resolve(ttl), windowMs, max));
}
const nestHit = (cluster, ...numbers) =>
  throttlerStorage(cluster).increment('ann', ...numbers, 'default');

test.each([UNSET, undefined, null, '', '15m'])(
  'a window of %o is a minute, with a warning',
  async (value) => {
    const { result, warnings } = await run(async (cluster, windowMs) => {
      const store = rateLimitStore(cluster);
      void store.init({ windowMs });
      return [
        (await store.increment('ann')).resetTime - cluster.kv.runtime.clock.unixMs(),
        await fastifyHit(cluster, windowMs, 5),
        (await nestHit(cluster, windowMs, 5, 0)).timeToExpire * 1000,
      ];
    }, value);
    expect(result).toEqual(Array(3).fill(expect.closeTo(60_000, -1)));
    expect(warnings).toEqual(Array(3).fill(expect.stringContaining('the window is one minute')));
  },
);

test.each([
  ['empty window', 0, '1000', (cluster, windowMs) => rateLimitStore(cluster).init({ windowMs })],
  [
    'limit is not',
    UNSET,
    () => 5,
    (cluster, limit) => rateLimitStore(cluster).init({ windowMs: 1, limit }),
  ],
  ['max is not', undefined, 0, (cluster, max) => fastifyHit(cluster, 1000, max)],
  ['limit is not', UNSET, 5, (cluster, limit) => nestHit(cluster, 1000, limit, 0)],
  ['blockDuration is not', UNSET, 0, (cluster, blockMs) => nestHit(cluster, 1000, 5, blockMs)],
  [
    'blockDuration is not',
    UNSET,
    9,
    (cluster, blockDuration) => rateLimiter(cluster, { points: 1, duration: 1, blockDuration }),
  ],
  [
    'never expire',
    UNSET,
    undefined,
    (cluster, ttl) => new Keyv({ store: keyvStore(cluster) }).set('a', 1, ttl),
  ],
  [
    'maxAge or expires',
    UNSET,
    4e12,
    (cluster, at) => sessionStore(cluster).set('id', { cookie: { expires: new Date(at) } }),
  ],
  [
    'maxDisconnectionDuration',
    '2m',
    1000,
    (cluster, maxDisconnectionDuration) =>
      new Server({
        adapter: socketIoAdapter(cluster),
        connectionStateRecovery: { maxDisconnectionDuration },
      }),
  ],
  ['names no job', 'true', true, (cluster, atMostOnce) => cluster.once({ atMostOnce })],
  ['names no job', [undefined], ['backup'], (cluster, noOverlap) => cluster.once({ noOverlap })],
  [
    'different windows',
    2,
    1,
    (cluster, second) => {
      const store = rateLimitStore(cluster);
      for (const windowMs of [1, second]) void store.init({ windowMs });
    },
  ],
  [
    'the same max and timeWindow',
    1,
    2,
    (cluster, second) => {
      const store = new (fastifyRateLimitStore(cluster))({});
      for (const max of [1, second]) store.child({ max, routeInfo: {} });
    },
  ],
  [
    'keyPrefix of its own',
    undefined,
    'login',
    (cluster, keyPrefix) => {
      rateLimiter(cluster, { points: 100, duration: 1 });
      rateLimiter(cluster, { points: 5, duration: 60, keyPrefix });
    },
  ],
  [
    'share a store',
    'users',
    'prices',
    (cluster, second) => {
      const store = keyvStore(cluster);
      return ['prices', second].map((namespace) => new Keyv({ store, namespace }));
    },
  ],
  [
    'the same namespace',
    'prices',
    'users',
    async (cluster, second) => {
      for (const namespace of ['prices', second])
        await Object.assign(new Keyv({ store: keyvStore(cluster) }), { namespace }).set('a', 1);
    },
  ],
  [
    'the same name',
    'backup',
    'stopped',
    (cluster, second) => {
      const jobs = cluster.once();
      jobs.every('stopped', 1000, () => {}).stop();
      for (const name of ['backup', second]) jobs.every(name, 1000, () => {});
    },
  ],
  [
    'the same name',
    () => 2,
    () => 1,
    async (cluster, second) => {
      const jobs = cluster.once({ voters: 1 });
      const due = new Date(cluster.kv.runtime.clock.unixMs());
      for (const job of [() => 1, second]) await jobs.run('backup', due, job);
    },
  ],
])('"%s" is logged for %o, and not for %o', async (text, wrong, right, program) => {
  expect((await run(program, wrong)).warnings).toEqual([expect.stringContaining(text)]);
  expect((await run(program, right)).warnings).toEqual([]);
});

test.each([
  ['maxBytes', (cluster, maxBytes) => rateLimitStore(cluster, { maxBytes })],
  ['intervalMs', (cluster, intervalMs) => cluster.once().every('backup', intervalMs, () => {})],
])('the error for an unset %s names its value', async (option, program) => {
  await expect(run(program, UNSET)).rejects.toThrow(new RegExp(`${option} .*is NaN`));
});
