import { expect, test } from 'vitest';
import { verdictOf } from '../../web/model/verdict.ts';
import { COLD_START_MS, SimCluster } from '../support/cluster.ts';
import { host, pagesOf } from '../support/pages.ts';
import { run } from '../support/run-verb.ts';

/** Sidecars of one service, all of whose replicas pass or fail their checks together. */
function service(cluster: SimCluster, isHealthy: boolean) {
  const state = { isHealthy };
  const probe = async () => (state.isHealthy ? undefined : 'status 500');
  const start = async (name: string, config = {}) => {
    const node = cluster.add(name, { config });
    const isObserver = node.config.ring.mode === 'observer';
    const address = { host: node.ip, port: 4040 };
    await cluster.during(node.member.start({ address, ...(!isObserver && { probe }) }));
    return node;
  };
  const judge = async (node) => {
    const app = await pagesOf(node, cluster).ready();
    const view = (await app.inject({ url: '/api/v1/cluster', headers: { host } })).json();
    const [outage] = node.metrics.series('ml_ring_outage');
    return [(await run(app, 'ring show')).code, verdictOf(view).word, outage?.value];
  };
  return { state, start, judge };
}

const ALONE = { memberlist: { joinMembers: [] } };
const OUTAGE = [3, 'Outage', 1];

test('a ring that all replicas have left is an outage, also for nodes that start later', async () => {
  await using cluster = new SimCluster();
  const { state, start, judge } = service(cluster, true);
  const nodes = [await start('a'), await start('b')];
  await cluster.runtime.runFor(COLD_START_MS + 5000);
  expect(await judge(nodes[0])).toEqual([0, 'Healthy', 0]);
  state.isHealthy = false;
  // The tombstones expire.
  await cluster.runtime.runFor(600_000);
  nodes.push(await start('c'), await start('observer', { ring: { mode: 'observer' } }));
  await cluster.runtime.runFor(5000);
  for (const node of nodes) expect(await judge(node)).toEqual(OUTAGE);
  state.isHealthy = true;
  await cluster.runtime.runFor(20_000);
  for (const node of nodes) expect(await judge(node)).toEqual([0, 'Healthy', 0]);
});

test.each([1, 3])('%i sidecars whose replicas never pass report an outage', async (count) => {
  await using cluster = new SimCluster();
  const { start, judge } = service(cluster, false);
  const nodes = [];
  while (nodes.length < count)
    nodes.push(await start(`web-${nodes.length}`, count === 1 ? ALONE : {}));
  expect(await judge(nodes[0])).not.toContain('Outage');
  await cluster.runtime.runFor(COLD_START_MS + 5000);
  for (const node of nodes) expect(await judge(node)).toEqual(OUTAGE);
});

test('a sidecar that starts before its replica reports no outage while others serve', async () => {
  await using cluster = new SimCluster();
  await service(cluster, true).start('a');
  await cluster.runtime.runFor(COLD_START_MS + 5000);
  const late = await service(cluster, false).start('b');
  await cluster.runtime.runFor(20_000);
  expect(late.watch.verdicts.writes.periods.map(({ state }) => state)).toEqual(['work']);
});

test('-server.allow-empty-ring marks a service that is scaled to zero', async () => {
  await using cluster = new SimCluster();
  const { state, start, judge } = service(cluster, true);
  const node = await start('a', { ...ALONE, server: { allowEmptyRing: true } });
  await cluster.runtime.runFor(COLD_START_MS + 5000);
  state.isHealthy = false;
  await cluster.runtime.runFor(200_000);
  expect(await judge(node)).toEqual([0, 'Empty', 0]);
});
