import { expect, test } from 'vitest';
import { Faults } from '../../src/faults/faults.ts';
import { SimCluster } from '../../src/world/servers/cluster.ts';

test('where faults of a clock overlap, the last one wins, and its end brings back the other', async () => {
  await using cluster = SimCluster.create({ seed: 1, nodes: 2 });
  const [right, wrong] = cluster.nodes;
  cluster.start();
  const faults = new Faults({ cluster, configure: () => {}, add: () => cluster.node('node-0') });
  const nodes = ['node-1'];
  faults.schedule([
    { at: 1000, for: 2000, every: 2000, times: 2, clock_skew: { nodes, by: 5000 } },
    { at: 2000, for: 4000, clock_skew: { nodes, by: 9000 } },
  ]);
  const skews: number[] = [];
  await cluster.runFor(500);
  for (let second = 1; second <= 6; second++) {
    await cluster.runFor(1000);
    const [a = 0, b = 0] = [right, wrong].map((node) => node?.runtime?.clock.unixMs());
    skews.push(b - a);
  }
  expect(skews).toEqual([5000, 9000, 5000, 5000, 9000, 0]);
});
