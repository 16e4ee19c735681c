import { createMemberlist, gossipPresets } from '@ml/gossip';
import { expect, test } from 'vitest';
import { jsonLww, LwwMap } from '../../src/index.ts';
import { mapCodec, PORT, put, seen, TestCluster } from '../support/cluster.ts';

/** Three stores among 30 members that gossip as Go members do, and drop all values. */
async function storesAmongGo() {
  const cluster = new TestCluster();
  for (let at = 1; at <= 30; at++) {
    const member = await createMemberlist({
      name: `go-${at}`,
      config: gossipPresets.dskit,
      runtime: cluster.runtime.node(`go-${at}`),
      transport: cluster.network.transport({ host: `10.1.0.${at}`, port: PORT }),
    });
    await cluster.settle(member.join([`10.1.0.1:${PORT}`]));
  }
  const stores = await cluster.startMany(3, { config: { join: ['10.1.0.1'] } });
  await cluster.runtime.runFor(20_000);
  const plans = () => Promise.all(stores.map(({ kv }) => kv.values().get('plan')));
  return { cluster, stores, plans };
}

test('among Go members, each write reaches all stores within a second', async () => {
  const { cluster, stores, plans } = await storesAmongGo();
  const [writer] = stores;
  for (let round = 1; round <= 5; round++) {
    await writer.kv.values().set('plan', round);
    await writer.kv.counter('visits').add(1);
    await put(cluster, writer, 'limits', 'rate', round);
    await cluster.runtime.runFor(1000);
    const visits = await Promise.all(stores.map(({ kv }) => kv.counter('visits').value()));
    const rates = stores.map((store) => seen(store, 'limits', 'rate'));
    expect([await plans(), visits, rates].flat()).toEqual(Array(9).fill(round));
  }
});

test('among Go members, a store that has missed a write has it after one push/pull interval', async () => {
  const { cluster, stores, plans } = await storesAmongGo();
  for (let round = 1; round <= 3; round++) {
    const cut = cluster.network.partition([stores[0].ip, stores[1].ip], [stores[2].ip]);
    await stores[0].kv.values().set('plan', round);
    await cluster.runtime.runFor(15_000);
    cut[Symbol.dispose]();
    await cluster.runtime.runFor(31_000);
    expect(await plans()).toEqual([round, round, round]);
  }
});

test('among Go members, values that are renewed each second are never absent', async () => {
  const { cluster, stores } = await storesAmongGo();
  const views = stores.map(({ kv }) => kv.ephemeral({ ttlMs: 3000 }));
  for (let second = 0; second < 30; second++) {
    for (let at = 0; at < 50; at++) {
      await views[0].set(`services/${at}`, 8080);
      await cluster.runtime.runFor(20);
    }
    await cluster.runtime.runFor(second === 0 ? 1000 : 0);
    for (const view of views) expect(await view.list()).toHaveLength(50);
  }
});

test('among Go members, a write reaches all members of 0.12.0 without their help', async () => {
  const { cluster, stores } = await storesAmongGo();
  const reached = new Set();
  for (let at = 1; at <= 20; at++) {
    const onMessage = (bytes) => {
      if (Buffer.from(bytes).includes('plan')) reached.add(at);
    };
    const member = await createMemberlist({
      name: `old-${at}`,
      config: { ...gossipPresets.dskit, delegateVersions: { min: 0, max: 112, current: 0 } },
      delegate: {
        onMessage,
        localMeta: () => new Uint8Array(0),
        broadcasts: () => [],
        localState: () => new Uint8Array(0),
        mergeRemoteState: () => {},
      },
      runtime: cluster.runtime.node(`old-${at}`),
      transport: cluster.network.transport({ host: `10.2.0.${at}`, port: PORT }),
    });
    await cluster.settle(member.join([stores[0].ip]));
  }
  await cluster.runtime.runFor(3000);
  await stores[0].kv.values().set('plan', 1);
  await cluster.runtime.runFor(1000);
  expect(reached.size).toBe(20);
});

test.each([
  [3, 2, 'tcp', 0],
  [4, 12, 'tcp', 0.05],
  [16, 8, 'udp', 0.05],
])(
  'among %i open servers, each write reaches %i stores in time (%s, loss %d)',
  async (servers, count, mode, loss) => {
    const packets = mode === 'udp' ? { mode, maxPacketBytes: 1400 } : {};
    const cluster = new TestCluster(1, { ...packets, link: { latencyMs: [1, 5], loss } });
    await cluster.startMany(servers, { more: { refusesValues: true } });
    const stores = await cluster.startMany(count);
    await cluster.runtime.runFor(10_000);
    for (let round = 0; round < 30; round++) {
      // Every fifth round is a burst, which needs several datagrams.
      for (let at = 0; at < (round % 5 === 0 ? 100 : 1); at++)
        await stores[round % count].kv.values().set(`plan/${at}`, round);
      await cluster.runtime.runFor(3000);
      for (const { kv } of stores) expect(await kv.values().get('plan/0')).toBe(round);
    }
  },
);

test('among Go members, a write of an own codec arrives although most stores lack that codec', async () => {
  const { cluster } = await storesAmongGo();
  const codec = jsonLww('rare');
  await cluster.startMany(12);
  const pair = await cluster.startMany(2, { codecs: [codec, mapCodec] });
  await cluster.runtime.runFor(10_000);
  const [one, other] = pair.map(({ kv }) => kv.client(codec));
  for (let round = 1; round <= 10; round++) {
    const [from, to] = round % 2 === 0 ? [one, other] : [other, one];
    const now = cluster.runtime.clock.unixMs();
    await from.cas('rare', (map = new LwwMap()) => map.set('round', round, now));
    await cluster.runtime.runFor(2000);
    expect((await to.get('rare'))?.get('round')).toBe(round);
  }
});
