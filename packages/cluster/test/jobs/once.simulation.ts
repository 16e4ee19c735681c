import { describe, expect, test } from 'vitest';
import { tryShiftingPartitions } from './partitions.ts';
import { tryFaults, tryGracefulChanges, tryHardConditions } from './trial.ts';

// A sample. sweep.ts runs 2,000 seeds of each kind.
const SEEDS = [1, 2, 3, 4, 5];

describe.each(['dns', 'static'] as const)('with %s discovery', (discovery) => {
  test.each(SEEDS)('graceful changes lose and double no run, seed %i', async (seed) => {
    const { problems, story, runs } = await tryGracefulChanges(seed, discovery);
    expect(problems, story.join('\n')).toEqual([]);
    expect(runs).toBeGreaterThan(0);
  });

  test.each(SEEDS)('faults double no atMostOnce run, and jobs recover, seed %i', async (seed) => {
    const { problems, story } = await tryFaults(seed, discovery);
    expect(problems, story.join('\n')).toEqual([]);
  });

  test.each(SEEDS)('jobs recover from wrong clocks and slow members, seed %i', async (seed) => {
    const { problems, story } = await tryHardConditions(seed, discovery);
    expect(problems, story.join('\n')).toEqual([]);
  });

  test.each([...SEEDS, 16])(
    'shifting partitions give a lock no second holder, seed %i',
    async (seed) => {
      const { problems, story } = await tryShiftingPartitions(seed, discovery);
      expect(problems, story.join('\n')).toEqual([]);
    },
  );
});

test.each([355, 728])(
  'the last old processes hand over to replacements that have only met each other so far, seed %i',
  async (seed) => {
    expect((await tryGracefulChanges(seed, 'dns')).problems).toEqual([]);
  },
);

test.each([909, 998])(
  'a partition in a cold start doubles no atMostOnce run, seed %i',
  async (seed) => {
    expect((await tryFaults(seed, 'dns')).problems).toEqual([]);
  },
);
