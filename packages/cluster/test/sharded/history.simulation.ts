import { expect, test } from 'vitest';
import { tryHistory } from './history.ts';

/** `ML_HISTORY_SEEDS=1000` for the full sweep. */
const SEEDS = Number(process.env['ML_HISTORY_SEEDS'] ?? 12);

/** In these, a newcomer hears of writes before it has met all members. */
const KNOWN_SEEDS = [179, 225];

test.each([...new Set([...Array.from({ length: SEEDS }, (_, seed) => seed), ...KNOWN_SEEDS])])(
  'no key is taken twice or lost, and no message missed unannounced, seed %i',
  async (seed) => {
    const { problems, activity } = await tryHistory(seed);
    expect(problems).toEqual([]);
    expect(activity).toBeGreaterThan(5);
  },
);
