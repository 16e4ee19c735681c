import { afterEach, expect, test } from 'vitest';
import { splitPairs } from '../../src/codecs/full-state.ts';
import { Beacons, beaconsCodec } from '../../src/grafana.ts';
import { TestCluster, type TestNode } from '../support/cluster.ts';
import { RawPeer } from '../support/raw-peer.ts';

const KEY = 'memberlist-propagation-delay-tracker';
const tracker = { beaconIntervalMs: 10_000, beaconLifetimeMs: 60_000, logDelayMs: 0 };

let cluster = new TestCluster();
afterEach(async () => {
  await cluster.close();
  cluster = new TestCluster();
});

const count = (node: TestNode, what: string): number =>
  node.metrics.value(`memberlist_propagation_tracker_beacons_${what}_total`) ?? 0;

/** Writes one beacon that was published `ageMs` ago. */
async function publish(node: TestNode, ageMs: number): Promise<void> {
  const publishedUnixMs = cluster.runtime.clock.unixMs() - ageMs;
  const beacon = { publishedUnixMs, deletedUnixMs: 0, publishedBy: node.name };
  await node.kv.client(beaconsCodec).cas(KEY, () => new Beacons([[7n, beacon]]));
}

test('a cluster publishes about one beacon per interval, each other member measures it, and old ones go', async () => {
  const nodes = await cluster.startMany(4, { config: { propagationTracker: tracker } });
  await cluster.runtime.runFor(300_500 - cluster.runtime.now);
  const published = nodes.reduce((sum, node) => sum + count(node, 'published'), 0);
  expect(published).toBeGreaterThanOrEqual(20);
  expect(published).toBeLessThanOrEqual(31);
  for (const node of nodes) {
    expect(count(node, 'received') + count(node, 'published')).toBe(published);
    const live = await node.kv.client(beaconsCodec).get(KEY);
    expect(live?.byId.size).toBeLessThanOrEqual(7);
  }
});

test('a slow beacon is logged with its publisher', async () => {
  const propagationTracker = { ...tracker, logDelayMs: 2000 };
  const measuring = await cluster.start({ config: { propagationTracker } });
  const other = await cluster.start({ config: { join: [measuring.ip] } });
  await cluster.runtime.runFor(5000);
  await publish(other, 3000);
  await cluster.runtime.runFor(1000);
  expect(cluster.log.lines.filter(({ level }) => level === 'warn')).toMatchObject([
    {
      message: 'a beacon took long to arrive',
      fields: { beacon_id: '7', published_by: other.name },
    },
  ]);
});

test('a beacon from a clock that is an hour ahead does not stop the publishing', async () => {
  const node = await cluster.start({ config: { propagationTracker: tracker } });
  await publish(node, -3_600_000);
  await cluster.runtime.runFor(60_000);
  expect(count(node, 'published')).toBe(6);
});

test('without the tracker, beacons are relayed until nobody publishes any more', async () => {
  const node = await cluster.start();
  const peer = await RawPeer.create(cluster);
  const sent = async () => splitPairs((await peer.push(node)).userState).pairs;
  await publish(node, 0);
  expect(await sent()).toHaveLength(1);
  await cluster.runtime.runFor(601_000);
  expect(await sent()).toHaveLength(0);
});
