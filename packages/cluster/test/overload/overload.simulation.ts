import { expect, test } from 'vitest';
import { SpikeTrial, spikeOf } from './trial.ts';

/** `ML_SPIKE_SEEDS=300` for a long run; `ML_SPIKE_FIRST_SEED` to split it. */
const SEEDS = Number(process.env['ML_SPIKE_SEEDS'] ?? 20);
const FIRST_SEED = Number(process.env['ML_SPIKE_FIRST_SEED'] ?? 0);

test.each(Array.from({ length: SEEDS }, (_, at) => spikeOf(FIRST_SEED + at)))(
  'a spike causes no wrong answer, error or lost member: %j',
  async (spike) => {
    const { problems, slowestMs } = await new SpikeTrial(spike).run();
    expect(problems).toEqual([]);
    expect(Object.keys(slowestMs)).toHaveLength(7);
  },
);
