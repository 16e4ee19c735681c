import { expect, test } from 'vitest';
import { runSeeds } from '../../src/swarm/node-seed-pool.ts';
import { drawPlan } from '../../src/swarm/plan.ts';
import { runPlan } from '../../src/swarm/run.ts';
import { bundled } from '../bundle.ts';

test('gives the same results without worker threads, with one and with two', async () => {
  const seeds = [3, 5, 6];
  await using bundle = await bundled('../src/swarm/node-seed-worker.ts');
  const { script } = bundle;
  const hashes = async (workers: number): Promise<ReadonlyMap<number, string>> => {
    const found = new Map<number, string>();
    for await (const result of runSeeds(seeds, { workers, script })) {
      found.set(result.seed, result.type === 'ran' ? result.outcome.traceSha256 : result.error);
    }
    return found;
  };
  const one = await hashes(1);
  const two = await hashes(2);
  for (const seed of seeds) {
    const { traceSha256 } = await runPlan(drawPlan(seed));
    expect(traceSha256).toMatch(/^[0-9a-f]{64}$/);
    expect(one.get(seed)).toBe(traceSha256);
    expect(two.get(seed)).toBe(traceSha256);
  }
});
