import { expect, test } from 'vitest';
import { tryFleet } from './trial.ts';

/** `ML_ONCE_SEEDS=500` for a long run. */
const SEEDS = Number(process.env['ML_ONCE_SEEDS'] ?? 50);
const SEEDS_PER_TEST = 10;
const FIRST_SEEDS: readonly number[] = Array.from(
  { length: SEEDS / SEEDS_PER_TEST },
  (_, i) => 1000 + i * SEEDS_PER_TEST,
);

test.each(FIRST_SEEDS)('jobs run once whatever happens, seeds from %i on', async (first) => {
  let checkedFires = 0;
  for (let seed = first; seed < first + SEEDS_PER_TEST; seed++) {
    const outcome = await tryFleet(seed);
    expect(outcome.problems, `seed ${seed}`).toEqual([]);
    checkedFires += outcome.checkedFires;
  }
  // Faults leave little calm in some seeds, but never in ten.
  expect(checkedFires).toBeGreaterThan(5 * SEEDS_PER_TEST);
});
