import { expect, test } from 'vitest';
import { BroadcastQueue } from '../src/core/broadcast-queue.ts';
import { gossipPresets } from '../src/settings/config.ts';
import { Cluster } from './cluster.ts';

// G-83
test.each([1, 2, 3])(
  'broadcasts reach both other members after nine have vanished, without relays (seed %i)',
  async (seed) => {
    await using cluster = new Cluster({ seed, config: gossipPresets.dskit });
    const gone = new Set();
    const queue = new BroadcastQueue({ retransmitFactor: 4, members: () => 12 });
    const received = [new Set(), new Set()];
    const delegate = (more) => ({
      localMeta: () => new Uint8Array(0),
      localState: () => new Uint8Array(0),
      mergeRemoteState() {},
      onMessage() {},
      broadcasts: () => [],
      ...more,
    });
    const sender = await cluster.add('sender', {
      options: { delegate: delegate({ broadcasts: (...args) => queue.take(...args) }) },
      extend: (transport) => Object.assign(transport, { isFailing: ({ host }) => gone.has(host) }),
    });
    for (const [at, numbers] of received.entries()) {
      const options = { delegate: delegate({ onMessage: ([number]) => numbers.add(number) }) };
      await cluster.join(await cluster.add(`receiver-${at}`, { options }), sender);
    }
    for (const node of (await cluster.grow(9)).slice(3)) {
      gone.add(node.host);
      cluster.crash(node);
    }
    for (let number = 0; number < 10; number++) {
      queue.queue({ bytes: Uint8Array.of(number) });
      sender.memberlist.wakeGossip();
      await cluster.runFor(1000);
    }
    expect(received.map(({ size }) => size)).toEqual([10, 10]);
  },
);
