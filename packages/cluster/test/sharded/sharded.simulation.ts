import { describe, expect, test } from 'vitest';
import { tryLife } from './trial.ts';

/** For each kind of life. `ML_SHARDED_SEEDS=2000` for the full sweep. */
const SEEDS = Number(process.env['ML_SHARDED_SEEDS'] ?? 5);
const SEEDS_PER_TEST = 5;
const FIRST_SEEDS = Array.from({ length: SEEDS / SEEDS_PER_TEST }, (_, at) => at * SEEDS_PER_TEST);

test('a delete by a member that was briefly declared dead is not undone', async () => {
  expect((await tryLife('faults', 66)).problems).toEqual([]);
});

test.each([20051, 20310])('links are back soon after a partition heals, seed %i', async (seed) => {
  expect((await tryLife('faults', seed)).problems).toEqual([]);
});

describe.each(['graceful', 'pauses', 'faults', 'crashes'] as const)('%s', (life) => {
  test.each(FIRST_SEEDS)(
    'counters and cached values match the model, seeds from %i on',
    async (first) => {
      for (let seed = first; seed < first + SEEDS_PER_TEST; seed += 1) {
        const { problems, operations } = await tryLife(life, seed);
        expect(problems, `seed ${seed}`).toEqual([]);
        expect(operations).toBeGreaterThan(20);
      }
    },
  );
});
