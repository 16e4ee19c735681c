import { describe, expect, test } from 'vitest';
import { tryLocks } from './trial.ts';

/** For each kind. `ML_LOCK_SEEDS=500` for the full sweep; `ML_LOCK_FIRST_SEED` to split it. */
const SEEDS = Number(process.env['ML_LOCK_SEEDS'] ?? 8);
const FIRST_SEED = Number(process.env['ML_LOCK_FIRST_SEED'] ?? 0);

describe.each(['graceful changes', 'faults'])('through %s', (kind) => {
  test.each(Array.from({ length: SEEDS }, (_, at) => FIRST_SEED + at))(
    'no lock has two holders with live signals, seed %i',
    async (seed) => {
      const { problems, grants } = await tryLocks(seed, kind === 'faults');
      expect(problems).toEqual([]);
      expect(grants).toBeGreaterThan(1);
    },
  );
});
