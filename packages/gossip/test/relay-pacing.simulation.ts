import { expect, test } from 'vitest';
import { BroadcastQueue, gossipPresets } from '../src/index.ts';
import { Cluster } from './cluster.ts';

const CHANGES = 1500;
const NOTHING = new Uint8Array(0);

/** Spreads changes among members that gossip as memberlist does, of which the first `ours` may be ours instead. */
async function spread({ members, ours, everyMs }, areOurs) {
  await using cluster = new Cluster({ config: gossipPresets.dskit });
  const [writtenAt, delays, writers] = [[], [], []];
  let packets = 0;
  for (let index = 0; index < members; index++) {
    const isOurs = areOurs && index < ours;
    const queue = new BroadcastQueue({ retransmitFactor: 4, members: () => members });
    const known = new Set();
    const learn = (id, isRelay) => {
      if (known.has(id)) return;
      known.add(id);
      if (isRelay && index >= ours) delays.push(cluster.now - writtenAt[id]);
      queue.queue({ bytes: Uint8Array.of(id >> 8, id) });
      node.memberlist.wakeGossip({ isRelay });
    };
    const delegate = {
      localMeta: () => NOTHING,
      localState: () => NOTHING,
      onMessage: ([high, low]) => learn(high * 256 + low, true),
      broadcasts: (overhead, limit) => queue.take(overhead, limit),
    };
    const extend = (transport) => {
      const send = transport.sendPacket.bind(transport);
      transport.sendPacket = (to, bytes) => {
        if (index < ours) packets++;
        send(to, bytes);
      };
      if (isOurs) transport.connections = { start: () => {}, add: () => ({}) };
    };
    const config = { newsAtOnce: isOurs, compression: false };
    const node = await cluster.add(`node-${index}`, { config, extend, options: { delegate } });
    if (index > 0) await cluster.join(node, cluster.nodes[0]);
    if (index >= ours) writers.push(learn);
  }
  await cluster.runFor(120_000);
  packets = 0;
  for (let id = 0; id < CHANGES; id++) {
    writtenAt.push(cluster.now);
    writers[id % writers.length](id, false);
    await cluster.runFor(2 * everyMs * cluster.runtime.random.float());
  }
  await cluster.runFor(20_000);
  delays.sort((a, b) => a - b);
  const [p50, p99] = [0.5, 0.99].map((share) => delays[Math.floor(share * delays.length)]);
  return { p50, p99, packets, reached: delays.length / CHANGES / (writers.length - 1) };
}

test.each([
  { members: 50, ours: 2, everyMs: 300, share: 0.3 },
  { members: 13, ours: 2, everyMs: 1500, share: 0.5 },
  { members: 24, ours: 4, everyMs: 300, share: 0.5 },
  { members: 6, ours: 1, everyMs: 300, share: 0.7 },
])(
  '$ours of $members that pace relays send under $share of the packets, and changes spread as fast within 5 %%, G-80',
  async (shape) => {
    const [without, paced] = [await spread(shape, false), await spread(shape, true)];
    expect(paced.packets).toBeLessThan(without.packets * shape.share);
    expect(paced.p50).toBeLessThan(without.p50 * 1.05);
    expect(paced.p99).toBeLessThan(without.p99 * 1.05);
    expect(paced.reached).toBeGreaterThan(without.reached - 0.001);
  },
);
