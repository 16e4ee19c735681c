import { expect, test } from 'vitest';
import { Links, Observer, SimCluster } from '../src/index.ts';

test('a nested memberlist block takes effect, and selects the former event names', async () => {
  const config = { memberlist: { kv: { clusterLabel: 'shop' } } };
  await using cluster = SimCluster.create({ seed: 1, nodes: 2, mode: 'membership', config });
  using observer = new Observer(cluster);
  const seen: string[] = [];
  cluster.observe(({ type }) => {
    if (type === 'suspect' || type === 'dead') seen.push(type);
  });
  cluster.configure('node-0', { memberlist: { kv: { gossipNodes: 7 } } });
  const { memberlist } = cluster.node('node-0').spec.config;
  expect([memberlist.label, memberlist.kv.clusterLabel, memberlist.gossipNodes]).toEqual([
    'shop',
    'shop',
    7,
  ]);
  cluster.start();
  await cluster.runFor(5000);
  cluster.node('node-1').kill();
  await cluster.runFor(90_000);
  expect([seen, observer.totals.deaths]).toEqual([['suspect', 'dead'], 1]);
});

test('node.node shows the running process', async () => {
  await using cluster = SimCluster.create({ seed: 1, nodes: 2 });
  cluster.start();
  await cluster.runFor(30_000);
  const { node } = cluster.node('node-0');
  expect([node?.lifecycler?.state, node?.ownRing.name, await node?.readiness()]).toEqual([
    'ACTIVE',
    'ml',
    { type: 'ready' },
  ]);
});

test('the faults of a host override those of its zones, and those the base', () => {
  const links = new Links({ loss: 0.1 });
  links.place('a', 'x');
  links.place('b', 'y');
  links.setZones('x', 'y', { loss: 0.2 });
  links.setHost('b', { loss: 0.3 });
  expect(links.between('a', 'b').loss).toBe(0.3);
  links.setHost('b', undefined);
  expect(links.between('a', 'b').loss).toBe(0.2);
  links.setZones('x', 'y', undefined);
  expect(links.between('a', 'b')).toBe(links.base);
});
