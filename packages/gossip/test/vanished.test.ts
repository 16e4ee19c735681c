import { memoryMetrics } from '@ml/metrics';
import { expect, test } from 'vitest';
import { BroadcastQueue } from '../src/core/broadcast-queue.ts';
import { gossipPortOf } from '../src/internal.ts';
import { gossipPresets } from '../src/settings/config.ts';
import { Cluster } from './cluster.ts';

const delegate = (more) => ({
  localMeta: () => new Uint8Array(0),
  localState: () => Uint8Array.of(1),
  mergeRemoteState() {},
  onMessage() {},
  broadcasts: () => [],
  ...more,
});

/** One sender, receivers that relay nothing, and further members. */
async function setUp(cluster, counts) {
  const gone = new Set();
  const queue = new BroadcastQueue({ retransmitFactor: counts.transmissions, members: () => 9 });
  const received = Array.from({ length: counts.receivers }, () => new Set());
  const [mergedStates, copies] = [[], []];
  const broadcasts = (...args) => queue.take(...args);
  const mergeRemoteState = (state) => mergedStates.push(state);
  const sender = await cluster.add('sender', {
    host: counts.host,
    options: {
      delegate: delegate({ broadcasts, mergeRemoteState, toleratesLoss: counts.toleratesLoss }),
      metrics: counts.metrics,
    },
    extend: (transport) => Object.assign(transport, { isFailing: ({ host }) => gone.has(host) }),
  });
  for (const [at, numbers] of received.entries()) {
    const onMessage = ([number]) => {
      numbers.add(number);
      copies.push(number);
    };
    const options = { delegate: delegate({ onMessage }) };
    await cluster.join(await cluster.add(`receiver-${at}`, { options }), sender);
  }
  const all = counts.further === undefined ? [] : await cluster.grow(counts.further);
  const further = all.slice(1 + counts.receivers);
  const vanish = () => {
    for (const node of further) {
      gone.add(node.host);
      cluster.crash(node);
    }
  };
  /** Sends ten broadcasts, and returns how many each receiver got. */
  const sendTen = async (options) => {
    for (const numbers of received) numbers.clear();
    for (let number = 0; number < 10; number++) {
      queue.queue({ bytes: Uint8Array.of(number) });
      sender.memberlist.wakeGossip(options);
      await cluster.runFor(1000);
    }
    return received.map(({ size }) => size);
  };
  return { sender, queue, received, vanish, sendTen, mergedStates, copies };
}

test.each(
  [1, 2, 3].flatMap((seed) => [
    { seed, receivers: 2, further: 9, transmissions: 8, received: [10, 10] },
    { seed, receivers: 3, further: 6, transmissions: 2, received: [10, 10, 10] },
  ]),
)(
  'relayed broadcasts with $transmissions transmissions reach all $receivers other members after $further have vanished, G-83 (seed $seed)',
  async ({ seed, received, ...counts }) => {
    await using cluster = new Cluster({ seed, config: gossipPresets.dskit });
    const { vanish, sendTen } = await setUp(cluster, counts);
    vanish();
    expect(await sendTen({ isRelay: true })).toEqual(received);
  },
);

test.each([1, 2, 3])(
  'the only member that takes packets gets each broadcast, but not all its retransmissions, G-83 (seed %i)',
  async (seed) => {
    await using cluster = new Cluster({ seed, config: gossipPresets.dskit });
    const counts = { receivers: 1, further: 12, transmissions: 8 };
    const { vanish, sendTen, copies } = await setUp(cluster, counts);
    vanish();
    expect(await sendTen({ isRelay: true })).toEqual([10]);
    expect(copies.length).toBeLessThanOrEqual(20);
  },
);

test.each([1, 2, 3])(
  'nor does it get them all once the others are dead, whatever the transport knows, G-83 (seed %i)',
  async (seed) => {
    await using cluster = new Cluster({ seed, config: gossipPresets.dskit });
    const counts = { receivers: 1, further: 12, transmissions: 4 };
    const { sender, sendTen, copies } = await setUp(cluster, counts);
    for (const node of cluster.nodes.slice(2)) {
      cluster.crash(node);
      gossipPortOf(sender.memberlist).declareDead(node.name);
    }
    expect(await sendTen({ isRelay: true })).toEqual([10]);
    expect(copies.length).toBeLessThanOrEqual(20);
  },
);

test('nor do retransmissions reach it in the packets of later broadcasts, G-83', async () => {
  await using cluster = new Cluster({ config: gossipPresets.dskit });
  const counts = { receivers: 1, further: 12, transmissions: 8, toleratesLoss: true };
  const { sender, queue, vanish, copies } = await setUp(cluster, counts);
  vanish();
  for (let number = 0; number < 10; number++) {
    queue.queue({ bytes: Uint8Array.of(number) });
    sender.memberlist.wakeGossip({ isRelay: true });
    await cluster.runFor(gossipPresets.dskit.gossipIntervalMs);
  }
  expect(new Set(copies).size).toBe(10);
  expect(copies.length).toBeLessThan(15);
});

test.each([1, 2, 3])(
  'broadcasts are not used up on earlier processes at the own address, G-83 (seed %i)',
  async (seed) => {
    await using cluster = new Cluster({ seed, config: gossipPresets.dskit });
    const [host, received] = ['10.7.0.1', new Set()];
    const options = { delegate: delegate({ onMessage: ([number]) => received.add(number) }) };
    const receiver = await cluster.add('receiver', { options });
    for (let at = 0; at < 7; at++) {
      const earlier = await cluster.add(`earlier-${at}`, { host });
      await cluster.join(earlier, receiver);
      cluster.crash(earlier);
    }
    const { sender, sendTen } = await setUp(cluster, { host, receivers: 0, transmissions: 2 });
    await cluster.join(sender, receiver);
    await sendTen();
    expect(received.size).toBe(10);
  },
);

test('an author sends to all members while one is suspect, and only then, G-84', async () => {
  await using cluster = new Cluster({ config: gossipPresets.dskit });
  const { sender, vanish, sendTen } = await setUp(cluster, {
    receivers: 7,
    further: 1,
    transmissions: 2,
  });
  expect(Math.min(...(await sendTen()))).toBeLessThan(10);
  vanish();
  await cluster.until(() => sender.memberlist.members().some(({ state }) => state === 'suspect'));
  expect(await sendTen()).toEqual(Array(7).fill(10));
});

test('each scheduled push/pull reaches the last other member after ten have vanished, G-85', async () => {
  await using cluster = new Cluster({ config: { ...gossipPresets.dskit, probeIntervalMs: 0 } });
  const { vanish, mergedStates } = await setUp(cluster, { receivers: 1, further: 10 });
  vanish();
  // The first one comes within two intervals.
  await cluster.runFor(gossipPresets.dskit.pushPullIntervalMs);
  const before = mergedStates.length;
  await cluster.runFor(5 * gossipPresets.dskit.pushPullIntervalMs);
  expect(mergedStates.length - before).toBeGreaterThanOrEqual(5);
});

test('a broadcast that was used up before any packet failed is sent to the other members, G-86', async () => {
  await using cluster = new Cluster({ config: gossipPresets.dskit });
  const counts = { receivers: 3, further: 14, transmissions: 3, toleratesLoss: true };
  const { sender, queue, received, vanish } = await setUp(cluster, counts);
  queue.queue({ bytes: Uint8Array.of(1) });
  sender.memberlist.wakeGossip();
  await cluster.runFor(2000);
  expect(received.map(({ size }) => size)).toContain(0);
  vanish();
  await cluster.runFor(1000);
  expect(received.map(({ size }) => size)).toEqual([1, 1, 1]);
});

test('a gossip round counts as one choice of targets while members have vanished, G-60', async () => {
  const config = { ...gossipPresets.dskit, zoneRouting: { zone: 'a', role: 'bridge' } };
  await using cluster = new Cluster({ config: { ...config, pushPullIntervalMs: 0 } });
  const metrics = memoryMetrics();
  const counts = { receivers: 1, further: 12, transmissions: 8 };
  const { sender, queue, vanish } = await setUp(cluster, { ...counts, metrics });
  const choices = () => metrics.value('memberlist_client_zone_aware_routing_select_nodes_total');
  await cluster.runFor(30_000);
  vanish();
  const before = choices();
  queue.queue({ bytes: Uint8Array.of(1) });
  sender.memberlist.wakeGossip();
  await cluster.runFor(1);
  expect(choices() - before).toBe(1);
});
