import { expect, test } from 'vitest';
import { serveSessionsThrough } from './production-life.ts';

/** `ML_SESSION_SEEDS=500` for a long run; `ML_SESSION_FIRST_SEED` to split it. */
const SEEDS = Number(process.env['ML_SESSION_SEEDS'] ?? 10);
const FIRST_SEED = Number(process.env['ML_SESSION_FIRST_SEED'] ?? 0);

test.each(Array.from({ length: SEEDS }, (_, at) => FIRST_SEED + at))(
  'no read after a save or a logout sees an older session, seed %i',
  async (seed) => {
    const { problems, counts } = await serveSessionsThrough(seed);
    expect(problems).toEqual([]);
    expect(Math.min(counts.reads - counts.excused, counts.writes)).toBeGreaterThan(10);
  },
);
