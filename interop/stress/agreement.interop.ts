import { expect, test } from 'vitest';
import { MixedCluster } from '../harness/mixed-cluster.ts';

test('five Go peers and five of our nodes hold the same members and ring bytes within five seconds', async () => {
  await using cluster = await MixedCluster.start({
    go: [
      { name: 'first', count: 3 },
      { name: 'later', count: 2 },
    ],
    ts: [0, 1, 2, 3, 4].map((at) => ({ name: `ts-${at}` })),
  });
  expect(cluster.nodes).toHaveLength(10);
  await cluster.agree({ withinMs: 5000 });
});
