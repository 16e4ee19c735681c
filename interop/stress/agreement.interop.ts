import { expect, test } from 'vitest';
import { MixedCluster } from '../harness/mixed-cluster.ts';

test('five Go peers and five of our nodes hold the same members and ring bytes within five seconds', async () => {
  await using cluster = await MixedCluster.start({ go: [{ name: 'go-0' }], ts: [] });
  // Each member joins all Go members, as with a DNS name. Gossip from a sole seed can miss one, until a push/pull 30 s later.
  const seeds = () => cluster.go.map(({ gossipAddress }) => gossipAddress);
  for (const at of [1, 2, 3, 4]) await cluster.addGo({ name: `go-${at}`, join: seeds() });
  await Promise.all(
    [0, 1, 2, 3, 4].map((at) => cluster.addTs({ name: `ts-${at}`, join: seeds() })),
  );
  expect(cluster.nodes).toHaveLength(10);
  await cluster.agree({ withinMs: 5000 });
});
