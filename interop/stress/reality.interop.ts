import { beforeAll, describe, expect, test } from 'vitest';

import { BUILD_LIMIT_MS, goBinary } from '../harness/build.ts';
import { compare, comparisonTable, conditionsText } from './reality/comparison.ts';
import { nodeProgram } from './reality/real-cluster.ts';

/** Four times as long as it takes on two idle processors. */
const LIMIT_MS = 240_000;

beforeAll(async () => {
  await Promise.all([goBinary('faultnet'), nodeProgram()]);
}, BUILD_LIMIT_MS);

describe('the simulator tells how fast real processes see what one of them writes', () => {
  test.each([5, 20])(
    'p50 and p99 of propagation over %i nodes are at most 20 % off',
    async (nodes) => {
      const comparison = await compare({ nodes, seeds: 4, rounds: 2 });
      console.log(`${comparisonTable([comparison])}\n${conditionsText(comparison)}`);
      expect(comparison.agrees).toBe(true);
    },
    LIMIT_MS,
  );
});
