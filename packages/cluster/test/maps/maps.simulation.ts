import { describe, expect, test } from 'vitest';
import { liveThrough } from './production-life.ts';

/** `ML_MAP_SEEDS=2000` for a long run; `ML_MAP_FIRST_SEED` to split it. */
const SEEDS = Number(process.env['ML_MAP_SEEDS'] ?? 20);
const FIRST_SEED = Number(process.env['ML_MAP_FIRST_SEED'] ?? 0);

describe.each(['without', 'with'])('%s a store', (mode) => {
  test.each(Array.from({ length: SEEDS }, (_, at) => FIRST_SEED + at))(
    'maps converge, and lose no delete and no acknowledged write, seed %i',
    async (seed) => {
      const { problems, acknowledged, decided } = await liveThrough(seed, mode === 'with');
      expect(problems).toEqual([]);
      expect(Math.min(acknowledged, decided)).toBeGreaterThan(0);
    },
  );
});
