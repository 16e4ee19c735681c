import { beforeAll, expect, test } from 'vitest';
import { BUILD_LIMIT_MS, goBinary } from '../harness/build.ts';
import { runHalves, runPhases } from './jobs/phases.ts';

beforeAll(async () => {
  await goBinary('faultnet');
}, BUILD_LIMIT_MS);

// jobs/soak.ts does five long rounds of this.
test('jobs run once while processes come, leave, crash, stand still, are cut off and rejected', async () => {
  const phases = await runPhases({ seed: 1, phaseMs: 6000, faultMs: 8000 });
  for (const { name, missed, twice, unfinished } of phases) {
    expect({ name, missed, twice, unfinished }).toEqual({
      name,
      missed: 0,
      twice: 0,
      unfinished: 0,
    });
  }
}, 400_000);

test('nothing runs twice while four processes are cut into equal halves', async () => {
  const { cut, after } = await runHalves({ count: 4, seed: 1, faultMs: 8000 });
  expect(cut).toMatchObject({ twice: 0, repeated: 0 });
  expect(after).toMatchObject({ missed: 0, twice: 0, unfinished: 0 });
}, 400_000);
