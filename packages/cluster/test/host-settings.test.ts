import { promisify } from 'node:util';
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

test.each([UNSET, undefined, null, '', '15m', '1000', 0, -1])(
  'a window of %o is refused',
  async (value) => {
    const programs = [
      (cluster, windowMs) => rateLimitStore(cluster).init({ windowMs }),
      (cluster, windowMs) => fastifyHit(cluster, windowMs, 5),
      (cluster, windowMs) => nestHit(cluster, windowMs, 5, 0),
    ];
    for (const program of programs)
      await expect(run(program, value)).rejects.toThrow('use milliseconds above 0');
  },
);

test('each hit fails after a refused init(), whose error express-rate-limit only logs', async () => {
  const hit = (cluster, limit) => {
    const store = rateLimitStore(cluster);
    expect(() => store.init({ windowMs: 1000, limit })).toThrow('limit is NaN');
    return store.increment('ann');
  };
  await expect(run(hit, UNSET)).rejects.toThrow('limit is NaN');
});

test.each([
  ['limit is the string 5', '5', 5, (cluster, limit) => nestHit(cluster, 1000, limit, 0)],
  [
    'points is a string',
    '2',
    2,
    (cluster, points) => rateLimiter(cluster, { points: 5, duration: 1 }).consume('ann', points),
  ],
  [
    'limit is NaN',
    UNSET,
    () => 5,
    (cluster, limit) => rateLimitStore(cluster).init({ windowMs: 1, limit }),
  ],
  ['max is undefined', undefined, 0, (cluster, max) => fastifyHit(cluster, 1000, max)],
  ['limit is NaN', UNSET, 5, (cluster, limit) => nestHit(cluster, 1000, limit, 0)],
  ['blockDuration is NaN', UNSET, 0, (cluster, blockMs) => nestHit(cluster, 1000, 5, blockMs)],
  [
    'blockDuration is NaN',
    UNSET,
    9,
    (cluster, blockDuration) => rateLimiter(cluster, { points: 1, duration: 1, blockDuration }),
  ],
  ['ttl is NaN', UNSET, undefined, (cluster, ttl) => keyvStore(cluster).set('a', '1', ttl)],
  [
    'maxAge or expires',
    UNSET,
    4e12,
    (cluster, at) => {
      const store = sessionStore(cluster);
      return promisify(store.set).call(store, 'id', { cookie: { expires: new Date(at) } });
    },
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
  ['an array of job names', 'true', true, (cluster, atMostOnce) => cluster.once({ atMostOnce })],
  [
    'an array of job names',
    [undefined],
    ['backup'],
    (cluster, noOverlap) => cluster.once({ noOverlap }),
  ],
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
    'another job of that name',
    'backup',
    'stopped',
    (cluster, second) => {
      const jobs = cluster.once();
      jobs.every('stopped', 1000, () => {}).stop();
      for (const name of ['backup', second]) jobs.every(name, 1000, () => {});
    },
  ],
  [
    'another job of that name',
    () => 2,
    () => 1,
    async (cluster, second) => {
      const jobs = cluster.once({ voters: 1 });
      const due = new Date(cluster.kv.runtime.clock.unixMs());
      for (const job of [() => 1, second]) await jobs.run('backup', due, job);
    },
  ],
  [
    'another job of that name',
    'backup',
    'report',
    async (cluster, task) => {
      const jobs = cluster.once({ voters: 1 });
      const due = new Date(cluster.kv.runtime.clock.unixMs());
      await jobs.run('backup', due, () => {});
      await jobs.shouldRun(`${task}:${due.toISOString()}`, 30_000);
    },
  ],
])('"%s" is thrown for %o, and not for %o', async (text, wrong, right, program) => {
  await expect(run(program, wrong)).rejects.toThrow(text);
  expect((await run(program, right)).warnings).toEqual([]);
});

test.each([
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
    'the same namespace',
    'prices',
    'users',
    async (cluster, second) => {
      for (const namespace of ['prices', second])
        await Object.assign(new Keyv({ store: keyvStore(cluster) }), { namespace }).set('a', 1);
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
