import { gossipPortOf } from '@ml/gossip/internal';
import { seededRandom } from '@ml/runtime';
import { afterEach, expect, test } from 'vitest';
import { portOf } from '../../src/internal.ts';
import { mapCodec, PORT, put, seen, TestCluster } from '../support/cluster.ts';

let c = new TestCluster();
afterEach(() => c.close());

const config = { gossip: { pushPullIntervalMs: 0 }, join: [`10.0.0.1:${PORT}`] };
const warnings = () => c.log.lines.filter(({ message }) => message.includes('handed over'));

test('every peer gets a burst that overflows the queues', async () => {
  c = new TestCluster();
  const [writer, ...others] = await c.startMany(3, { config, more: { maxQueuedMessages: 50 } });
  await c.runtime.runFor(2000);
  for (let i = 0; i < 600; i++) await put(c, writer, `k${i}`, 'a', i);
  await c.settle(writer.kv.leave({ strict: true }));
  await writer.kv.close();
  await c.runtime.runFor(100);
  for (const { client } of others) expect(await client.list('')).toHaveLength(600);
});

test.each(Array.from({ length: 25 }, (_, i) => i))(
  'the last member has all writes and deletions when the others leave together (seed %i)',
  async (seed) => {
    c = new TestCluster(seed);
    const random = seededRandom(seed);
    const [last, ...leavers] = await c.startMany(2 + random.int(4), {
      config,
      more: { maxQueuedMessages: 2 },
    });
    await c.runtime.runFor(3000);
    const wanted = new Map<string, unknown>();
    for (let i = 0; i < 80; i++) {
      const node = leavers[random.int(leavers.length)];
      const [key, name] = [`k${random.int(6)}`, `${node.name}/${random.int(3)}`];
      const value = random.int(4) === 0 ? undefined : i;
      if (value === undefined) await node.client.cas(key, (map) => map?.delete(name));
      else await put(c, node, key, name, value);
      wanted.set(`${key} ${name}`, value);
      if (i < 40) await c.runtime.runFor(100);
    }
    const leaving = [];
    for (const { kv } of leavers) {
      leaving.push(kv.leave({ strict: true }).then(() => kv.close()));
      await c.runtime.runFor(random.int(2) * random.int(300));
    }
    await c.settle(Promise.all(leaving));
    for (const [where, value] of wanted) expect(seen(last, ...where.split(' ')), where).toBe(value);
  },
);

test('a write and the deletion of a key arrive although a partition swallowed their gossip', async () => {
  c = new TestCluster();
  const [peer, writer] = await c.startMany(2, { config });
  await put(c, writer, 'gone', 'a', 1);
  await c.runtime.runFor(2000);
  const partition = c.network.partition([peer.ip], [writer.ip]);
  await put(c, writer, 'new', 'a', 1);
  await writer.client.delete('gone');
  await c.runtime.runFor(5000);
  const leaving = writer.kv.leave({ strict: true });
  await c.runtime.runFor(3000);
  partition[Symbol.dispose]();
  await c.settle(leaving);
  expect(await peer.client.list('')).toEqual(['new']);
});

test.each([
  { fault: 'a full peer', partitionMs: 0, reason: /did not store them/ },
  { fault: 'a new partition', partitionMs: 1, reason: /10\.0\.0\.1|handover/ },
  { fault: 'an old partition', partitionMs: 300_000, reason: /no other member/ },
])('leaving says what $fault has kept back', async ({ partitionMs, reason }) => {
  c = new TestCluster();
  const [peer, writer] = [
    await c.start({ more: { maxKeys: 1, capacity: { keys: 1, bytes: 0 } } }),
    await c.start({ config }),
  ];
  await put(c, peer, 'first', 'a', 1);
  if (partitionMs > 0) c.network.partition([peer.ip], [writer.ip]);
  await c.runtime.runFor(partitionMs);
  await put(c, writer, 'lost', 'a', 1);
  await c.settle(writer.kv.leave());
  expect(warnings()).toHaveLength(1);
  await expect(writer.kv.leave({ strict: true })).rejects.toMatchObject({
    code: 'ML_KV_HANDOVER',
    keys: ['lost'],
    message: expect.stringMatching(reason),
  });
});

test('a cluster that shuts down logs no loss', async () => {
  c = new TestCluster();
  const nodes = await c.startMany(3);
  await put(c, nodes[0], 'k', 'a', 1);
  await c.runtime.runFor(2000);
  await c.settle(Promise.all(nodes.map(({ kv }) => kv.leave().then(() => kv.close()))));
  expect(warnings()).toEqual([]);
});

test.each([1, 2, 3, 4])('it finds the only replica among 12 observers (seed %i)', async (seed) => {
  c = new TestCluster(seed);
  const more = { maxQueuedMessages: 2 };
  const [replica, writer, ...observers] = await c.startMany(14, { config, more });
  for (const { kv } of observers) portOf(kv).observe();
  await c.runtime.runFor(3000);
  for (let i = 0; i < 10; i++) await put(c, writer, `k${i}`, 'a', i);
  await c.settle(writer.kv.leave({ strict: true }));
  expect(await replica.client.list('')).toHaveLength(10);
});

test.each([1, 2, 3, 4])('peers that hang do not use up its time (seed %i)', async (seed) => {
  c = new TestCluster(seed);
  const more = { maxQueuedMessages: 2, gossip: { streamTimeoutMs: 10_000 } };
  const [replica, writer, ...hung] = await c.startMany(5, { config, more });
  for (let i = 0; i < 10; i++) await put(c, writer, `k${i}`, 'a', i);
  await c.runtime.runFor(3000);
  for (const { ip } of hung) c.network.pause(ip);
  await c.settle(writer.kv.leave({ strict: true }));
  expect(await replica.client.list('')).toHaveLength(10);
});

test.each([
  { lateWrites: 1, outcome: 'handed over' },
  { lateWrites: Number.POSITIVE_INFINITY, outcome: 'still being written' },
])('$lateWrites writes during the final push are $outcome', async ({ lateWrites, outcome }) => {
  c = new TestCluster();
  const [peer, writer] = await c.startMany(2, { config });
  await put(c, writer, 'k', 'a', 0);
  await c.runtime.runFor(3000);
  const { memberlist } = writer.kv;
  const pullState = gossipPortOf(memberlist).pullState.bind(memberlist);
  // Only a ring can still write by then, to remove its instance.
  const ring = {
    ...writer,
    client: portOf(writer.kv).ungatedClient({ ...mapCodec, heartbeats: {} }),
  };
  let written = 0;
  gossipPortOf(memberlist).pullState = async (from, options) => {
    if (written < lateWrites) await put(c, ring, 'k', 'a', ++written);
    return await pullState(from, options);
  };
  const leaving = writer.kv.leave({ strict: true }).then(
    () => (seen(peer, 'k', 'a') === written ? 'handed over' : 'lost'),
    ({ message }) => message,
  );
  expect(await c.settle(leaving)).toContain(outcome);
});

test.each([
  { peerIs: 'idle', writeEveryMs: 60_000 },
  { peerIs: 'writing', writeEveryMs: 2 },
])('it exchanges only what differs with a peer that is $peerIs', async ({ writeEveryMs }) => {
  c = new TestCluster();
  const [peer, writer] = await c.startMany(2, { config });
  const views = ({ kv }) => [kv.values(), kv.ephemeral({ ttlMs: 3_600_000 })];
  for (const view of views(writer))
    for (let i = 0; i < 4000; i++) await view.set(`k${i}`, 'x'.repeat(100));
  for (let i = 0; i < 200; i++) await writer.kv.counter(`c${i}`).add(1);
  await c.runtime.runFor(5000);
  const partition = c.network.partition([peer.ip], [writer.ip]);
  for (const view of views(writer)) await Promise.all([view.set('k1', 'new'), view.set('new', 1)]);
  await writer.kv.values().delete('k2');
  await writer.kv.counter('c1').add(1);
  await writer.kv.counter('c2').delete();
  await c.runtime.runFor(5000);
  partition[Symbol.dispose]();

  let written = 0;
  using _writes = peer.virtual.timers.every(writeEveryMs, () => {
    void peer.kv.values().set(`k${100 + (written % 10)}`, ++written);
  });
  const port = gossipPortOf(writer.kv.memberlist);
  const { pullState } = port;
  let bytes = 0;
  port.pullState = async (from, options) => {
    const answer = await pullState(from, options);
    bytes += answer.length + (options?.request?.length ?? 0);
    return answer;
  };
  await c.settle(writer.kv.leave({ strict: true }));

  for (const view of views(peer))
    expect([await view.get('k1'), await view.get('new')]).toEqual(['new', 1]);
  expect(await peer.kv.values().get('k2')).toBeUndefined();
  expect(await Promise.all(['c1', 'c2'].map((key) => peer.kv.counter(key).value()))).toEqual([
    2, 0,
  ]);
  // A full state has more than 1 MB.
  expect(bytes).toBeGreaterThan(0);
  expect(bytes).toBeLessThan(100_000);
});

test('a peer confirms nothing after its leave, even if gossip has not told of that', async () => {
  c = new TestCluster(1, { mode: 'hashicorp' });
  const [writer, peer] = await c.startMany(2, { config });
  await writer.kv.values().set('k', 1);
  await c.runtime.runFor(3000);
  const partition = c.network.partition([writer.ip], [peer.ip]);
  peer.kv.memberlist.leave().catch(() => {});
  await c.runtime.runFor(300);
  const port = gossipPortOf(writer.kv.memberlist);
  const { pullState } = port;
  port.pullState = (from, options) => {
    partition[Symbol.dispose]();
    return pullState(from, options);
  };
  await expect(c.settle(writer.kv.leave({ strict: true }))).rejects.toMatchObject({
    code: 'ML_KV_HANDOVER',
  });
});

test.each([1, 2, 3, 4])(
  'observers of one codec confirm values in time while its writer hangs (seed %i)',
  async (seed) => {
    c = new TestCluster(seed);
    const [owner, writer, ...observers] = await c.startMany(5, { config });
    for (const { kv } of [writer, ...observers]) portOf(kv).observe(mapCodec);
    await put(c, owner, 'ring', 'a', 1);
    await c.runtime.runFor(3000);
    const partition = c.network.partition(
      [writer.ip],
      [owner.ip, ...observers.map(({ ip }) => ip)],
    );
    await writer.kv.values().set('k', 1);
    await c.runtime.runFor(900);
    partition[Symbol.dispose]();
    c.network.pause(owner.ip);
    await c.settle(writer.kv[Symbol.asyncDispose]());
    expect(warnings()).toEqual([]);
  },
);
