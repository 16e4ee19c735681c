import Keyv from 'keyv';
import { expect, test } from 'vitest';
import { keyvStore } from '../../src/adapters/keyv.ts';
import { Fleet } from '../support/fleet.ts';

const KEYS = Array.from({ length: 30 }, (_, at) => `key ${at}`);

async function shop(count, options = {}) {
  const onStart = (process) => {
    const store = keyvStore(process.cluster);
    const cache = new Keyv({ store, throwOnErrors: true });
    process.map = process.cluster.shardedMap('map', options);
    process.keyv = {
      get: (key) => cache.get(key),
      set: (key, value) => cache.set(key, value),
      delete: (key) => cache.delete(key),
      fill: (key, load) => store.fill(cache, key, load),
    };
  };
  const fleet = new Fleet({ once: () => undefined, onStart });
  const all = await fleet.coldStart(count);
  await fleet.wait(3);
  const settle = (promise) => fleet.runtime.settle(promise, { limitMs: 200_000 });
  return {
    fleet,
    all,
    settle,
    /** The result for each key, or `error`. */
    forAll: (call) => settle(Promise.all(KEYS.map((key) => call(key).catch(() => 'error')))),
    block(process, seconds) {
      process.pause();
      fleet.runtime.timers.after(seconds * 1000, () => process.resume());
      return process.sleep(0);
    },
  };
}

const claim = (at) => (key) => at.map.set(key, 1, { ifAbsent: true });

test.each([2, 3])('without backups, calls wait for the blocked owner, one of %i', async (count) => {
  const { all, forAll, block } = await shop(count, { backups: 0 });
  await forAll((key) => all[0].map.increment(key));
  void block(all[1], 8);
  const counts = await forAll(async (key) => (await all[0].map.increment(key)).value);
  expect(counts).toEqual(KEYS.map(() => 2));
});

test.each(['kill', 'lose'])('its keys fail, and status() says why, until: %s', async (end) => {
  const { fleet, all, forAll } = await shop(3, { backups: 0 });
  await forAll(claim(all[0]));
  all[1].pause();
  await fleet.wait(100);
  expect(new Set(await forAll(claim(all[0])))).toEqual(new Set([false, 'error']));
  expect(all[0].cluster.status().reasons).toEqual([
    { code: 'backups', message: expect.stringContaining(`${all[1].cluster.self.id} hangs`) },
  ]);
  all[1][end]();
  await fleet.wait(end === 'kill' ? 1 : 32);
  expect(new Set(await forAll(claim(all[0])))).toEqual(new Set([false, true]));
});

test('an owner and its backup that both block for 50 s lose no key', async () => {
  const { fleet, all, forAll, block } = await shop(3);
  await forAll(claim(all[0]));
  const woken = Promise.all([block(all[1], 50), block(all[2], 50)]);
  await fleet.wait(35);
  expect(await forAll(claim(all[0]))).not.toContain(true);
  await fleet.runtime.settle(woken);
  expect(await forAll(claim(all[0]))).toEqual(KEYS.map(() => false));
});

test.each(['map', 'keyv'])('a cache misses and goes on within 8 s: %s', async (kind) => {
  const { fleet, all, forAll } = await shop(3, { backups: 0, evict: true });
  await forAll((key) => all[1][kind].fill(key, () => 'old'));
  all[1].pause();
  const from = fleet.runtime.now;
  const values = await forAll((key) => all[0][kind].fill(key, () => 'new'));
  expect(new Set(values)).toEqual(new Set(['old', 'new']));
  expect(fleet.runtime.now - from).toBeLessThan(8000);
});

test.each([6.6, 7.2, 9, 40])(
  'no replaced Keyv value returns after a block of %d s',
  async (seconds) => {
    const { fleet, all, forAll, block } = await shop(3);
    await forAll((key) => all[0].keyv.set(key, 'old'));
    const woken = block(all[1], seconds);
    await forAll((key) => all[0].keyv.set(key, 'new'));
    await fleet.runtime.settle(woken);
    for (const reader of [all[1], ...all, ...all]) {
      const values = await forAll((key) => reader.keyv.get(key));
      expect(values.filter((value) => value !== 'new' && value !== undefined)).toEqual([]);
      expect(values).toContain('new');
      await fleet.wait(0.2);
    }
  },
);

// One of the three loaders owns the key.
const LOADERS = ['map', 'keyv'].flatMap((kind) => [0, 1, 2].map((at) => [kind, at]));

test.each(LOADERS)('%s: a loader that blocks replica %i runs once', async (kind, at) => {
  const { fleet, all, settle, block } = await shop(3);
  for (const result of ['report', undefined, new Error('no rows')]) {
    let loads = 0;
    const fill = (process) =>
      process[kind]
        .fill('sales', async () => {
          loads += 1;
          await block(process, 8);
          if (result instanceof Error) throw result;
          return result;
        })
        .catch(({ message }) => new Error(message));
    const first = fill(all[at]);
    await fleet.wait(1);
    const others = all.filter((each) => each !== all[at]);
    const calls = [first, ...others.map(fill)];
    await fleet.wait(6.7);
    // This write makes the blocked replica drop its cached entries when it returns.
    void others[0].keyv.fill(`other ${result}`, () => 1);
    expect(await settle(Promise.all(calls))).toEqual([result, result, result]);
    expect(loads).toBe(1);
    await settle(others[0][kind].delete('sales'));
    await fleet.wait(61);
  }
});

test.each(LOADERS)('%s: a delete voids the load that blocks replica %i', async (kind, at) => {
  const { fleet, all, settle, block } = await shop(3);
  const other = all[(at + 1) % 3];
  const slow = all[at][kind].fill('sales', () => block(all[at], 8).then(() => 'stale'));
  await fleet.wait(1);
  await settle(Promise.all([slow, other[kind].delete('sales')]));
  expect(await settle(other[kind].get('sales'))).toBeUndefined();
});

test.each(LOADERS)('%s: a waiter takes over from hung replica %i after 30 s', async (kind, at) => {
  const { fleet, all, settle, block } = await shop(3);
  void all[at][kind].fill('sales', () => block(all[at], 1000));
  await fleet.wait(1);
  const from = fleet.runtime.now;
  expect(await settle(all[(at + 1) % 3][kind].fill('sales', () => 'report'))).toBe('report');
  expect(fleet.runtime.now - from).toBeGreaterThan(30_000);
  expect(fleet.runtime.now - from).toBeLessThan(38_000);
});

test('a hit whose lease arrives after a block does not repeat a count', async () => {
  const { fleet, all, forAll, block } = await shop(2);
  const hit = (at) => async (key) => (await at.map.increment(key)).value;
  await forAll(hit(all[0]));
  await fleet.wait(5);
  const early = Promise.all(KEYS.map(hit(all[1])));
  await fleet.runtime.runFor(0.05);
  void block(all[1], 8);
  const late = await forAll(hit(all[0]));
  const pairs = (await fleet.runtime.settle(early)).map((count, at) => new Set([count, late[at]]));
  expect(pairs).toEqual(KEYS.map(() => new Set([2, 3])));
});

test('hits whose requests were lost with an eviction all count when the owner returns', async () => {
  const { all, forAll, block } = await shop(2, { backups: 0 });
  const hits = (key) => Promise.all([1, 2, 3].map(() => all[0].map.increment(key)));
  await forAll(hits);
  void block(all[1], 8);
  await forAll(hits);
  expect(await forAll((key) => all[0].map.get(key))).toEqual(KEYS.map(() => 6));
});

test.each([0, 100, 300, 700, 1300])(
  'a frozen machine whose network returns %i ms after it takes no code twice',
  async (lateMs) => {
    const { fleet, all, forAll } = await shop(3);
    await forAll(claim(all[0]));
    await fleet.wait(2);
    const cut = fleet.isolate([all[1]]);
    all[1].pause();
    fleet.runtime.timers.after(8000 + lateMs, () => cut[Symbol.dispose]());
    fleet.runtime.timers.after(8000, () => all[1].resume());
    expect(await forAll((key) => all[0].map.take(key))).toEqual(KEYS.map(() => 1));
    await fleet.runtime.settle(all[1].sleep(0));
    expect(await forAll((key) => all[1].map.take(key))).toEqual(KEYS.map(() => undefined));
  },
);
