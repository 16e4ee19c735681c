import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { runHistory, type Watcher } from './support/observer-history.ts';

const SEEDS = Array.from({ length: Number(process.env['ML_SEEDS'] ?? 12) }, (_, i) => i + 1);
const WATCHERS: Watcher[][] = [['server'], ['program'], ['server', 'program']];

test.each(SEEDS)(
  'history %i ends the same with and without observers, who see that ring (K-65)',
  async (seed) => {
    const alone = await runHistory(seed, []);
    const observed = await runHistory(seed, WATCHERS[seed % WATCHERS.length]);
    for (const [at, { what, pods, watchers }] of observed.entries()) {
      expect(pods, what).toEqual(alone[at].pods);
      for (const ring of watchers) expect(ring, what).toEqual(pods[0].ring);
    }
  },
);

test('the histories catch a watcher that is an ordinary replica', async () => {
  const podsOf = async (seed: number, watchers: Watcher[]) =>
    (await runHistory(seed, watchers)).map(({ pods }) => pods);
  let caught = 0;
  for (const seed of [1, 2, 3, 4]) {
    if (!isDeepStrictEqual(await podsOf(seed, ['replica']), await podsOf(seed, []))) caught++;
  }
  expect(caught).toBeGreaterThanOrEqual(3);
});
