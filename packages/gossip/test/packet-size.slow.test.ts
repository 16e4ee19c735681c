import { recordingLogger, seededRandom } from '@ml/runtime';
import { expect, test } from 'vitest';
import { BroadcastQueue, type GossipConfig } from '../src/index.ts';
import { createKeyring } from '../src/node.ts';
import { Cluster } from './cluster.ts';

const KEY = Buffer.alloc(32, 1).toString('base64');
const NOTHING = new Uint8Array(0);

/** Two members on HashiCorp's network. The first broadcasts messages of many sizes, over a path that drops large packets. */
async function broadcast(options: {
  mtuBytes: number;
  loss?: number;
  config?: Partial<GossipConfig>;
  meta?: Uint8Array;
}) {
  const log = recordingLogger();
  const config = { label: 'shop', protocolVersion: 5, ...options.config };
  await using cluster = new Cluster({ log, config, link: { latencyMs: 1, loss: options.loss } });
  const queue = new BroadcastQueue({ retransmitFactor: 4, members: () => 2 });
  const received = new Set<number>();
  let largest = 0;
  let meta = NOTHING;
  for (const name of ['a', 'b']) {
    const host = name === 'a' ? '10.1.0.1' : '10.1.0.2';
    const transport = cluster.network.transport({ host, port: 7000 });
    const send = transport.sendPacket.bind(transport);
    Object.assign(transport, {
      network: 'hashicorp',
      sendPacket: (to, bytes) => {
        largest = Math.max(largest, bytes.length);
        if (bytes.length <= options.mtuBytes) send(to, bytes);
      },
    });
    const delegate = {
      localMeta: () => meta,
      onMessage: ({ length }) => received.add(length),
      broadcasts: (overhead, max) => (name === 'a' ? queue.take(overhead, max) : []),
      broadcastQueues: name === 'a' ? [queue] : [],
      localState: () => NOTHING,
      mergeRemoteState: () => {},
    };
    await cluster.add(name, {
      host,
      options: { transport, delegate, keyring: createKeyring(KEY) },
    });
  }
  const [a, b] = cluster.nodes;
  await cluster.settled(b.memberlist.join(['10.1.0.1:7000']));
  meta = options.meta ?? NOTHING;
  await cluster.settled(a.memberlist.updateMeta());
  const random = seededRandom(1);
  for (let length = 1100; length < 1400; length++) {
    queue.queue({ bytes: random.bytes(length) });
    a.memberlist.wakeGossip();
    await cluster.runFor(500);
  }
  const warnings = log.lines.filter(({ message }) => message.includes('maxPacketBytes'));
  return { received: received.size, largest, warnings, meta: b.memberlist.member('a')?.meta };
}

// G-75
test('no packet exceeds maxPacketBytes, and longer messages arrive too', async () => {
  const result = await broadcast({ mtuBytes: 1252, config: { maxPacketBytes: 1252 } });
  expect(result).toMatchObject({ received: 300, warnings: [] });
  expect(result.largest).toBeLessThanOrEqual(1252);
});

test('a path that drops large packets is named in the log', async () => {
  const { received, warnings } = await broadcast({ mtuBytes: 1252 });
  expect(received).toBeLessThan(300);
  expect(warnings[0]).toMatchObject({ level: 'warn', fields: { member: 'b' } });
});

test('random loss is not taken for a small MTU', async () => {
  expect((await broadcast({ mtuBytes: 1472, loss: 0.05 })).warnings).toEqual([]);
});

test('metadata that fits in no packet is still gossiped', async () => {
  const meta = seededRandom(2).bytes(512);
  const config = { maxPacketBytes: 512, pushPullIntervalMs: 0 };
  expect((await broadcast({ mtuBytes: 1472, config, meta })).meta).toEqual(meta);
});
