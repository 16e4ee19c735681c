import { beforeAll, expect, test } from 'vitest';
import { BUILD_LIMIT_MS, goBinary } from '../harness/build.ts';
import { buildMemberProgram } from './chaos/members.ts';
import { runChaos } from './chaos/run.ts';

const LIMIT_MS = 300_000;
/**
 * An item that gossip did not bring to somebody comes with a push/pull, which each member does every 30 s with one
 * other.
 */
const AGREEMENT_LIMIT_MS = 75_000;

beforeAll(async () => {
  await Promise.all([goBinary('peer'), goBinary('faultnet'), buildMemberProgram()]);
}, BUILD_LIMIT_MS);

test(
  'A minute of faults on a bad network loses no accepted item and leaves all members with one view',
  async () => {
    const result = await runChaos({
      seed: 1,
      perKind: 3,
      calmMs: 20_000,
      faultyMs: 40_000,
      faultMs: [2000, 8000],
    });
    expect(result.acceptedWrites).toBeGreaterThan(100);
    expect(result.lost, `after ${result.faults.join(', ')}: ${result.lost.join('; ')}`).toEqual([]);
    expect(result.wrongDeaths, result.wrongDeaths.join('; ')).toEqual([]);
    expect(result.agreedAfterMs).toBeLessThan(AGREEMENT_LIMIT_MS);
  },
  LIMIT_MS,
);
