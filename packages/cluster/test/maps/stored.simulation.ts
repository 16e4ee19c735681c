import { expect, test } from 'vitest';
import { operate } from './operated-life.ts';

/** `ML_STORED_SEEDS=500` for a long run; `ML_STORED_FIRST_SEED` to split it. */
const SEEDS = Number(process.env['ML_STORED_SEEDS'] ?? 30);
const FIRST_SEED = Number(process.env['ML_STORED_FIRST_SEED'] ?? 0);

test.each(Array.from({ length: SEEDS }, (_, at) => FIRST_SEED + at))(
  'acknowledged writes and deletes hold through what operators do to databases, seed %i',
  async (seed) => {
    const { problems, acknowledged } = await operate(seed);
    expect(problems).toEqual([]);
    expect(acknowledged).toBeGreaterThan(100);
  },
);
