import { createRequire } from 'node:module';
import newest from 'rate-limiter-flexible';
import oldest from 'rate-limiter-flexible-5';
import { describe, expect, test, vi } from 'vitest';
import { ClusterOptionsError, MemberGoneError } from '../src/index.ts';
import { World } from './support/world.ts';

const require = createRequire(import.meta.url);
const BASE = '/lib/RateLimiterStoreAbstract.js';

/** A copy of the adapter that is built on the given installation of the library. */
async function adapterOn(name: string) {
  vi.doMock('rate-limiter-flexible', () => require(name));
  vi.doMock(`rate-limiter-flexible${BASE}`, () => ({ default: require(name + BASE) }));
  const adapter = await import(
    /* @vite-ignore */ `../src/adapters/rate-limiter-flexible.ts?${name}`
  );
  vi.doUnmock('rate-limiter-flexible');
  vi.doUnmock(`rate-limiter-flexible${BASE}`);
  return adapter;
}

describe.each([
  ['rate-limiter-flexible-5', oldest],
  ['rate-limiter-flexible', newest],
])('on %s', async (name, library) => {
  const { rateLimiter } = await adapterOn(name);
  const { RateLimiterMemory, RateLimiterRes } = library;

  async function start(options: object) {
    const world = new World();
    const processes = await world.start(['a', 'b', 'c']);
    const limiters = processes.map(({ cluster }) => rateLimiter(cluster, options));
    const run = (call) => world.runtime.settle(call);
    /** The library rejects with its result when a limit is exceeded. */
    const refusal = async (call) => {
      const [{ reason }] = await run(Promise.allSettled([call]));
      expect(reason).toBeInstanceOf(RateLimiterRes);
      return reason;
    };
    return { world, processes, limiters, run, refusal };
  }

  test('points are counted over all processes, until the duration ends', async () => {
    const { world, limiters, run } = await start({ points: 10, duration: 5 });
    expect(limiters[0]).toBeInstanceOf(require(name + BASE));
    for (let window = 0; window < 2; window++) {
      const calls = limiters.flatMap((each) => [1, 2, 3, 4].map(() => each.consume('ann', 2)));
      const allowed = (await run(Promise.allSettled(calls))).flatMap(({ value }) => value ?? []);
      expect(allowed.map((each) => each.remainingPoints).sort()).toEqual([0, 2, 4, 6, 8]);
      expect(allowed.filter((each) => each.isFirstInDuration)).toHaveLength(1);
      await world.runtime.runFor(5000);
    }
  });

  test('penalties, rewards and negative points add up, below 0 too, and keep the expiry', async () => {
    const { world, limiters, run } = await start({ points: 5, duration: 10 });
    const [a, b, c] = limiters;
    expect(await run(a.reward('ann', 2))).toMatchObject({ consumedPoints: -2, remainingPoints: 7 });
    await world.runtime.runFor(4000);
    expect(await run(b.penalty('ann', 9))).toMatchObject({ consumedPoints: 7, remainingPoints: 0 });
    const last = await run(c.consume('ann', -3));
    expect(last.consumedPoints).toBe(4);
    expect(last.msBeforeNext / 1000).toBeCloseTo(6, 0);
  });

  test('block and set replace the points and the expiry, be it longer or shorter', async () => {
    const { world, limiters, run, refusal } = await start({ points: 2, duration: 10 });
    const [a, b, c] = limiters;
    await run(a.consume('ann'));
    await run(b.block('ann', 30));
    await world.runtime.runFor(20_000);
    const refused = await refusal(c.consume('ann'));
    expect(refused.consumedPoints).toBe(4);
    expect(refused.msBeforeNext / 1000).toBeCloseTo(10, 0);
    await run(a.set('ann', 1, 2));
    expect(await run(b.consume('ann'))).toMatchObject({ consumedPoints: 2 });
    await world.runtime.runFor(2000);
    expect(await run(c.get('ann'))).toBeNull();
  });

  test('blockDuration outlasts the window, and the crash of any process', async () => {
    for (const victim of [0, 1, 2]) {
      const started = await start({ points: 1, duration: 1, blockDuration: 30 });
      const { world, processes, limiters, run, refusal } = started;
      const limiter = limiters[(victim + 1) % 3];
      await run(limiter.consume('ann'));
      await refusal(limiter.consume('ann'));
      processes[victim].kill();
      await world.runtime.runFor(20_000);
      await refusal(limiter.consume('ann'));
      await world.runtime.runFor(10_000);
      expect(await run(limiter.consume('ann'))).toMatchObject({ consumedPoints: 1 });
    }
  });

  test('a duration of 0 never ends, and delete starts again', async () => {
    const { world, limiters, run, refusal } = await start({ points: 2, duration: 0 });
    const [a, b] = limiters;
    await run(a.consume('ann'));
    await run(a.block('bob', 0));
    await world.runtime.runFor(60_000);
    for (const each of limiters) {
      expect(await run(each.get('ann'))).toMatchObject({ consumedPoints: 1, msBeforeNext: -1 });
      expect(await refusal(each.consume('bob'))).toMatchObject({ msBeforeNext: -1 });
    }
    expect([await run(b.delete('bob')), await run(a.delete('bob'))]).toEqual([true, false]);
    expect(await run(a.get('bob'))).toBeNull();
    expect(await run(a.consume('bob'))).toMatchObject({ consumedPoints: 1 });
  });

  test('a later limiter shares the counters of its keyPrefix only', async () => {
    const options = { points: 5, duration: 10 };
    const { processes, limiters, run } = await start(options);
    await run(limiters[0].consume(7));
    const later = (more: object) => rateLimiter(processes[1].cluster, { ...options, ...more });
    expect(await run(later({}).get('7'))).toMatchObject({ consumedPoints: 1 });
    expect(await run(later({ keyPrefix: 'login' }).get(7))).toBeNull();
    expect(() => later({ maxBytes: 1_000_000 })).toThrow('give it to the first limiter');
  });

  test('a failure is an Error, unless an insurance limiter answers', async () => {
    const options = { points: 5, duration: 0 };
    const { processes, limiters, run } = await start(options);
    await expect(limiters[0].consume('ann', Number.NaN)).rejects.toThrow(ClusterOptionsError);
    const insuranceLimiter = new RateLimiterMemory(options);
    const insured = rateLimiter(processes[0].cluster, { ...options, insuranceLimiter });
    await run(processes[0].cluster.leave());
    await expect(limiters[0].consume('ann')).rejects.toThrow(MemberGoneError);
    expect(await insured.consume('ann')).toMatchObject({ consumedPoints: 1 });
  });
});
