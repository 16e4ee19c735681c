import { expect, test } from 'vitest';
import { put, TestCluster } from '../support/cluster.ts';

test('a burst of deleted keys that exceeds the gossip queue reaches every member', async () => {
  const cluster = new TestCluster();
  const more = { maxQueuedMessages: 16, gossip: { pushPullIntervalMs: 0 } };
  const nodes = await cluster.startMany(3, { more });
  const keys = Array.from({ length: 60 }, (_, at) => `tenant/${at}`);
  for (const key of keys) {
    await put(cluster, nodes[0], key, 'plan', 1);
    await cluster.runtime.runFor(500);
  }
  const counts = () =>
    Promise.all(
      nodes.map(async ({ client }) => {
        const values = await Promise.all(keys.map((key) => client.get(key)));
        return values.filter((value) => value !== undefined).length;
      }),
    );
  expect(await counts()).toEqual([60, 60, 60]);
  await cluster.settle(Promise.all(keys.map((key) => nodes[0].client.delete(key))));
  await cluster.runtime.runFor(5000);
  expect(await counts()).toEqual([0, 0, 0]);
});
