import { AggregatorRegistry, Registry } from 'prom-client';
import { expect, test, vi } from 'vitest';
import { joinCluster } from '../../src/index.ts';

test('the metrics of three workers are right under AggregatorRegistry', async () => {
  const registries = [new Registry(), new Registry(), new Registry()];
  const local = { host: '127.0.0.1', port: 0, log: false } as const;
  await using a = await joinCluster({ ...local, metrics: registries[0] });
  const join = a.kv.identity.addr;
  await using _b = await joinCluster({ ...local, join, metrics: registries[1] });
  await using _c = await joinCluster({ ...local, join, metrics: registries[2] });
  await a.map('flags').set('dark-mode', true);
  await vi.waitFor(async () => {
    const all = await Promise.all(registries.map((registry) => registry.getMetricsAsJSON()));
    const lines = (await AggregatorRegistry.aggregate(all).metrics()).split('\n');
    expect(lines).toContain('memberlist_client_cluster_members_count 3');
    expect(lines).toContain('ml_memberlist_node_instances{node_state="alive"} 3');
    expect(lines).toContain('ml_cluster_map_items{map="flags"} 1');
    expect(lines).toContain('ml_cluster_map_loaded 1');
  }, 10_000);
});
