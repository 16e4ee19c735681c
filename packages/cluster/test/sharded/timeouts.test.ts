import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { fastifyRateLimitStore } from '../../src/adapters/fastify-rate-limit.ts';
import { throttlerStorage } from '../../src/adapters/nestjs-throttler.ts';
import { rateLimitStore } from '../../src/adapters/rate-limit.ts';
import { rateLimiter } from '../../src/adapters/rate-limiter-flexible.ts';
import { World } from '../support/world.ts';

const SHORT = { timeoutMs: 200 };
const KEYS = [...'abcdefghijkl'];

function callsOf({ cluster }) {
  const map = cluster.shardedMap('keys');
  const express = rateLimitStore(cluster, SHORT);
  const flexible = rateLimiter(cluster, { points: 5, duration: 60, ...SHORT });
  const nest = throttlerStorage(cluster, SHORT);
  const fastify = new (fastifyRateLimitStore(cluster, SHORT))({});
  return [
    ...['get', 'has', 'take', 'delete', 'increment'].map((name) => (key) => map[name](key, SHORT)),
    (key) => map.set(key, 1, SHORT),
    (key) => map.compareAndSet(key, 1, 2, SHORT),
    (key) => map.fill(key, () => 1, SHORT),
    () => map.clear(SHORT),
    (key) => cluster.shardedMap('keys', SHORT).get(key),
    (key) => express.increment(key),
    (key) => flexible.consume(key),
    (key) => nest.increment(key, 1000, 5, 0, 'default'),
    promisify((key, done) => fastify.incr(key, done, 1000, 5)),
  ];
}

test('each kind of call gives up on a hung owner after its timeout', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [calls] = [a, b].map(callsOf);
  await world.runtime.runFor(1000);
  b.freeze();
  for (const call of calls) {
    const from = world.runtime.now;
    const results = await world.runtime.settle(Promise.allSettled(KEYS.map((key) => call(key))));
    expect(world.runtime.now - from, `${call}`).toBeCloseTo(200, -1);
    expect(results.find(({ reason }) => reason)?.reason.code).toBe('ML_TIMEOUT');
  }
});

test('a write that has timed out has an unknown outcome, and is not repeated', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [map] = [a, b].map(({ cluster }) => cluster.shardedMap('keys'));
  await world.runtime.runFor(1000);
  const key = KEYS.find((each) => b.cluster.isMine(each));
  const frozen = b.freeze();
  await expect(world.runtime.settle(map.set(key, 1, SHORT))).rejects.toMatchObject({
    outcome: 'unknown',
  });
  expect(await world.runtime.settle(map.get(key))).toBeUndefined();
  frozen[Symbol.dispose]();
  await world.runtime.runFor(3000);
  expect(await world.runtime.settle(map.get(key))).toBeUndefined();
});

test.each([-1, '200', Number.NaN])('the timeout %j is refused', async (timeoutMs) => {
  const [a] = await new World().start(['a']);
  await expect(a.cluster.shardedMap('keys').get('key', { timeoutMs })).rejects.toThrow('timeoutMs');
  expect(() => rateLimitStore(a.cluster, { timeoutMs })).toThrow('timeoutMs');
});
