import { gossipPresets } from '@ml/gossip';
import { expect, test } from 'vitest';
import { portOf } from '../../src/internal.ts';
import { mapCodec, PORT, put, TestCluster } from '../support/cluster.ts';

const gossip = { ...gossipPresets.lan, pushPullIntervalMs: 0, compression: false };

// G-74
test.each([
  { members: 12, writers: 1, writes: 200, bytes: 700, loss: 0, withinMs: 3000 },
  { members: 9, writers: 1, writes: 200, bytes: 700, loss: 0.05, withinMs: 4000 },
  { members: 9, writers: 9, writes: 200, bytes: 100, loss: 0.05, withinMs: 2000 },
  { members: 9, writers: 1, writes: 40, bytes: 3000, loss: 0, withinMs: 3000 },
])(
  'gossip alone spreads a burst over UDP: %j',
  async ({ members, writers, writes, bytes, loss, withinMs }) => {
    const link = { latencyMs: [0.5, 2], loss } as const;
    const c = new TestCluster(1, { mode: 'datagram', maxPacketBytes: 1400, link });
    for (let at = 0; at < members; at++) {
      const address = { host: `10.1.0.${at + 1}`, port: PORT };
      const transport = Object.assign(c.network.transport(address), { network: 'hashicorp' });
      const { kv } = await c.start({ more: { gossip, transport } });
      await c.settle(kv.memberlist.join(Array.from({ length: at }, (_, i) => `10.1.0.${i + 1}`)));
    }
    await c.runtime.runFor(5000);
    for (let at = 0; at < writes; at++) {
      await put(c, c.nodes[at % writers], `key-${at}`, 'item', 'x'.repeat(bytes));
    }
    await c.runtime.runFor(withinMs);
    expect(c.nodes.map(({ kv }) => portOf(kv).keysOf(mapCodec).length)).toEqual(
      Array(members).fill(writes),
    );
    await c.close();
  },
);
