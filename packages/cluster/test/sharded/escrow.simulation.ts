import { describe, expect, test } from 'vitest';
import { ESCROW_LIVES, tryEscrow } from './escrow-trial.ts';

/** For each kind of life. `ML_ESCROW_SEEDS=500` for the full sweep. */
const SEEDS = Number(process.env['ML_ESCROW_SEEDS'] ?? 5);
const FIRST_SEED = Number(process.env['ML_ESCROW_FIRST_SEED'] ?? 0);

describe.each(ESCROW_LIVES)('%s', (life) => {
  test.each(Array.from({ length: SEEDS }, (_, at) => FIRST_SEED + at))(
    'escrow allows exactly the limit, seed %i',
    async (seed) => {
      const { problems, hits } = await tryEscrow(life, seed);
      expect(problems).toEqual([]);
      expect(hits).toBeGreaterThan(100);
    },
  );
});
