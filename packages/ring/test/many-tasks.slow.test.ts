import { expect, test } from 'vitest';
import { aborted } from './support/consumers.ts';
import { cluster, seeds } from './support/stores.ts';

const KEYS = Array.from({ length: 50_000 }, (_, at) => `key-${at}`);
/** A start or an abort takes about 20 µs, so this many stay far below 100 ms. */
const MAX_PER_TURN = 1000;

test('50,000 tasks are handed over in order within 10 s, a few in each turn of the event loop', async () => {
  const { runtime, start } = cluster();
  const running = new Set();
  const seen = { overlaps: 0, inTurn: 0, mostInTurn: 0 };
  const count = () => {
    if (seen.inTurn === 0) runtime.timers.after(0, () => Object.assign(seen, { inTurn: 0 }));
    seen.mostInTurn = Math.max(seen.mostInTurn, ++seen.inTurn);
  };
  const work = async (at, join) => {
    const { kv, ring } = await start(at, join);
    const tasks = ring.runPerKey(KEYS, async (key, { signal }) => {
      seen.overlaps += Number(running.has(key));
      running.add(key);
      count();
      await aborted(signal);
      count();
      running.delete(key);
    });
    await runtime.runFor(10_000);
    return { kv, tasks };
  };
  const first = await work(1, []);
  const second = await work(2, seeds(1));
  expect(running.size).toBe(KEYS.length);
  expect(second.tasks.owned.length).toBeGreaterThan(KEYS.length / 3);
  await runtime.settle(first.kv.shutdown());
  await runtime.runFor(10_000);
  expect([second.tasks.owned.length, seen.overlaps]).toEqual([KEYS.length, 0]);
  expect(seen.mostInTurn).toBeLessThan(MAX_PER_TURN);
});
