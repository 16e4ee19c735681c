import { beforeAll, expect, test } from 'vitest';
import { PLANTED_IN_HISTORIES } from '../../packages/cluster/test/mutation/rules.ts';
import { BUILD_LIMIT_MS, goBinary } from '../harness/build.ts';
import { bundledSimulation } from './linearizability/bundle.ts';
import { violationsOf } from './linearizability/history.ts';
import { runReal } from './linearizability/real.ts';
import { CHANGES } from './linearizability/simulated.ts';

const SLOW = { timeout: 600_000 };
/** Only one lost machine in four exposes a misplaced backup, so that change gets more seeds. `linearizability/sweep.ts` runs hundreds. */
const SAMPLE = [...Array(20).keys()].flatMap((seed) =>
  CHANGES.filter((change) => seed < 5 || change === 'lost-machine').map((change) => ({
    change,
    seed,
  })),
);
SAMPLE.unshift(
  // A hit is repeated at its owner after the backup has given out its count.
  { change: 'unanswered', seed: 10_154 },
  // A replica is evicted while its loader blocks.
  { change: 'slow-loader', seed: 6 },
  { change: 'slow-loader', seed: 7 },
);
/** The change that a planted fault is tried with first. The rest of the sample follows, so this only saves time. */
const EXPOSED_BY = {
  'maps: backups are on other machines': 'lost-machine',
  'maps: the only copy is awaited': 'blocked',
  'maps: a merge cancels a repeat': 'unanswered',
};

beforeAll(() => goBinary('linearizable'), BUILD_LIMIT_MS);

test('sharded maps and locks are linearizable through each kind of change', SLOW, async () => {
  const simulate = await bundledSimulation();
  for (const { change, seed } of SAMPLE) {
    const { calls, failures } = await simulate(change, seed);
    expect([...(await violationsOf(calls)), ...failures], `${change}, seed ${seed}`).toEqual([]);
    expect(calls.length).toBeGreaterThan(100);
  }
});

test.for(PLANTED_IN_HISTORIES)('that sample fails without the rule "%s"', SLOW, async (rule) => {
  const simulate = await bundledSimulation(rule);
  let violations: readonly string[] = [];
  const rank = ({ change }) => (change === EXPOSED_BY[rule] ? 0 : 1);
  for (const { change, seed } of SAMPLE.toSorted((a, b) => rank(a) - rank(b))) {
    const { calls, failures } = await simulate(change, seed);
    violations = [...(await violationsOf(calls)), ...(change === 'slow-loader' ? failures : [])];
    if (violations.length > 0) break;
  }
  expect(violations[0]).toMatch(/is not linearizable|a loader .* ran \d+ times/);
});

test('so are they on real processes, through deploys and the loss of a machine', SLOW, async () => {
  const { calls, failures } = await runReal(0);
  expect([...(await violationsOf(calls)), ...failures]).toEqual([]);
  expect(calls.length).toBeGreaterThan(1000);
});
