import { expect, test } from 'vitest';
import { put, TestCluster } from '../support/cluster.ts';

const GAUGE = 'memberlist_client_kv_store_value_tombstones';

test('series do not grow with the keys or the prefixes, and still add up', async () => {
  const c = new TestCluster();
  const node = await c.start();
  const { client, metrics } = node;
  const keys = Array.from({ length: 150 }, (_, i) => `k${i}`);
  for (const key of keys) {
    await put(c, node, key, 'a', 1);
    await client.cas(key, (map) => map?.delete('a'));
    for await (const _ of client.watchPrefix(key, { includeExisting: true })) break;
  }
  expect(metrics.sum(GAUGE)).toBe(150);
  await c.runtime.runFor(301_000);
  for (const key of keys) await put(c, node, key, 'b', 1);
  expect([metrics.sum(GAUGE), metrics.sum(`${GAUGE}_removed_total`)]).toEqual([0, 150]);
  expect(Math.max(...metrics.names().map((name) => metrics.series(name).length))).toBe(101);
  await c.close();
});
