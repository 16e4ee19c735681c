import { expect, test, vi } from 'vitest';
import { jsonLww } from '../../src/index.ts';
import { portOf } from '../../src/internal.ts';
import { mapCodec, put, seen, TestCluster } from '../support/cluster.ts';
import { memoryFile } from '../support/memory-file.ts';

/** No scheduled push/pull may make up for what a join has missed. */
const GOSSIP = { pushPullIntervalMs: 0, compression: false };
const BY_DNS = { join: ['dns+seeds:7946'] };
const SEEDS = [1, 2, 3, 4];

const optionsOf = (more = {}) => ({ more: { ...more, gossip: { ...GOSSIP, ...more.gossip } } });
const keysOf = async ({ kv }) => (await kv.values().list()).map(({ key }) => key).sort();

/** Starts a member for each of the options. All join the first. */
async function group(cluster, all) {
  const nodes = [];
  for (const more of all) {
    const join = nodes.slice(0, 1).map(({ ip }) => ip);
    nodes.push(await cluster.start(optionsOf({ join, ...more })));
  }
  await cluster.runtime.runFor(3000);
  return nodes;
}

/** Starts members at the same instant, while DNS lists everybody. */
async function add(cluster, ...all) {
  const nodes = all.map((more) => cluster.prepare(optionsOf({ ...BY_DNS, ...more })));
  cluster.setSeeds(...cluster.nodes.map(({ ip }) => ip));
  await cluster.settle(Promise.all(nodes.map(({ kv }) => kv.start())));
  return nodes;
}

/** How many copies of the store one join sends, on streams and in packets. */
async function copiesOfJoin(
  size,
  { newcomer = {}, all = {}, isWriting = false, bytes = 100_000 } = {},
) {
  const cluster = new TestCluster();
  const [first] = await group(cluster, Array(size).fill(all));
  await put(cluster, first, 'big', 'text', 'x'.repeat(bytes));
  await cluster.runtime.runFor(10_000);
  const write = () => isWriting && put(cluster, first, 'big', 'now', cluster.runtime.now);
  using _writer = cluster.runtime.timers.every(5, write);
  const before = { ...cluster.network.totalTraffic() };
  const [node] = await add(cluster, { ...all, ...newcomer });
  expect(seen(node, 'big', 'text')).toHaveLength(bytes);
  await cluster.settle(portOf(node.kv).joining.schedule.joined);
  for (const { kv } of cluster.nodes) expect(kv.memberlist.memberCount).toBe(size + 1);
  await cluster.runtime.runFor(500);
  const after = cluster.network.totalTraffic();
  const copies = (kind) => Math.floor((after[kind] - before[kind]) / bytes);
  return { streams: copies('streamBytes'), packets: copies('sentBytes') };
}

// K-87
test.each([
  [5, {}],
  [20, {}],
  [10, { newcomer: { join: ['seeds'] } }],
  [30, { all: { handOverUnknownCodecs: true } }],
  [10, { all: { handOverUnknownCodecs: true }, newcomer: { handOverUnknownCodecs: false } }],
  [10, { newcomer: { fastJoinMinNodes: 11, abortIfFastJoinFails: true } }],
])('a join among %i with %j takes three push/pulls, and is not gossiped', async (size, options) => {
  expect(await copiesOfJoin(size, options)).toEqual({ streams: 5, packets: 0 });
});

test('a large store is copied once', async () => {
  expect(await copiesOfJoin(4, { bytes: 1_100_000 })).toEqual({ streams: 1, packets: 0 });
});

test('writes in flight add at most two push/pulls', async () => {
  expect((await copiesOfJoin(10, { isWriting: true })).streams).toBeLessThanOrEqual(9);
});

test('seeds send a newcomer no heartbeats, and compute no digest that it has stopped comparing', async () => {
  const heartbeats = { of: vi.fn(() => []), raise: () => ({ missing: [] }), select: (all) => all };
  const codec = { ...mapCodec, canonical: vi.fn(mapCodec.canonical), heartbeats };
  const options = {
    codecs: [codec],
    gossip: { gossipNodes: 0, probeIntervalMs: 0, retransmitFactor: 1 },
  };
  const cluster = new TestCluster();
  const nodes = await group(cluster, Array(20).fill(options));
  for (const node of nodes) await cluster.settle(put(cluster, node, 'key', node.ip, 1));
  vi.clearAllMocks();
  const [newcomer] = await add(cluster, options);
  expect(await cluster.settle(portOf(newcomer.kv).joining.schedule.joined)).toBe(21);
  expect(codec.canonical.mock.calls.length).toBeLessThan(10);
  expect(heartbeats.of.mock.calls.length).toBeLessThan(10);
});

test.each([{ syncMessages: false }, { gossip: { newsAtOnce: false } }])(
  'with %j, a newcomer joins as dskit does',
  async (newcomer) => {
    const { streams, packets } = await copiesOfJoin(6, { newcomer });
    expect(streams).toBeGreaterThan(2 * 6);
    expect(packets).toBeGreaterThan(0);
  },
);

test('a member that is listed but does not answer does not count for fastJoinMinNodes', async () => {
  const cluster = new TestCluster();
  const nodes = await group(cluster, Array(8).fill({}));
  cluster.network.kill(nodes[7].ip);
  await expect(add(cluster, { fastJoinMinNodes: 9, abortIfFastJoinFails: true })).rejects.toThrow(
    'only 8 of the required 9',
  );
});

test.each(SEEDS)('seeds in two clusters merge, with all values (seed %i)', async (seed) => {
  const cluster = new TestCluster(seed, { link: { latencyMs: seed > 2 ? [80, 120] : [0.5, 2] } });
  for (const key of ['a', 'b']) {
    const [{ kv }] = await group(cluster, Array(6).fill({}));
    await kv.values().set(key, true);
  }
  await cluster.runtime.runFor(10_000);
  const [newcomer] = await add(cluster, {});
  await cluster.settle(portOf(newcomer.kv).joining.schedule.joined);
  await cluster.runtime.runFor(500);
  for (const node of cluster.nodes)
    expect([node.kv.memberlist.memberCount, await keysOf(node)]).toEqual([13, ['a', 'b']]);
});

test.each(SEEDS)('members that start together merge their values files (seed %i)', async (seed) => {
  const keys = [...'abcdefghijkl'];
  const files = keys.map(() => ({ valuesFile: memoryFile() }));
  const before = new TestCluster();
  for (const [at, more] of files.entries())
    await (await before.start({ more })).kv.values().set(keys[at], true);
  await before.close();

  const cluster = new TestCluster(seed);
  // Without gossip, only the joins can spread the values.
  const nodes = await add(
    cluster,
    ...files.map((file) => ({ gossip: { gossipNodes: 0 }, ...file })),
  );
  await cluster.settle(Promise.race(nodes.map(({ kv }) => kv.ready())));
  await cluster.runtime.runFor(500);
  for (const node of nodes) expect(await keysOf(node)).toEqual(keys);
});

test.each(SEEDS)('many newcomers all get the values of one member (seed %i)', async (seed) => {
  const cluster = new TestCluster(seed);
  const [{ kv }] = await group(cluster, [{}]);
  await kv.values().set('a', true);
  const nodes = await add(cluster, ...Array(12).fill({ gossip: { gossipNodes: 0 } }));
  await cluster.runtime.runFor(500);
  for (const node of nodes)
    expect([node.kv.memberlist.memberCount, await keysOf(node)]).toEqual([13, ['a']]);
});

const rareCodec = jsonLww('rare');
const RARE = { codecs: [mapCodec, rareCodec] };

test.each([
  ['observe', { isObserver: true, ...RARE }, {}],
  ['lack the codec', {}, {}],
  ['lack the codec, and the last is as dskit', {}, { syncMessages: false }],
  ['lack the codec, and the last is a server', {}, { handOverUnknownCodecs: true }],
  ['are as dskit, with other codecs', { syncMessages: false }, {}],
])('a newcomer starts with a value if three of its four seeds %s', async (_what, three, last) => {
  const { isObserver, ...options } = three;
  for (let seed = 1; seed <= 8; seed++) {
    const cluster = new TestCluster(seed);
    const nodes = await group(cluster, [{ ...last, ...RARE }, options, options, options]);
    for (const { kv } of isObserver ? nodes.slice(1) : []) portOf(kv).observe();
    await put(cluster, { client: nodes[0].kv.client(rareCodec) }, 'key', 'name', 1);
    await cluster.runtime.runFor(5000);
    const [node] = await add(cluster, { join: nodes.map(({ ip }) => ip), ...RARE });
    expect(seen(node, 'key', 'name')).toBe(1);
  }
});

test.each(SEEDS)(
  'the only member with a codec gets back what any server has kept (seed %i)',
  async (seed) => {
    const cluster = new TestCluster(seed);
    const server = { handOverUnknownCodecs: true };
    const nodes = await group(cluster, [...Array(5).fill(server), ...Array(5).fill({})]);
    const servers = nodes.slice(0, 5);
    const writer = await cluster.start(optionsOf({ join: [nodes[0].ip], ...RARE }));
    const names = [...'abcdefghijklmnopqrst'];
    for (const name of names) {
      await put(cluster, { client: writer.kv.client(rareCodec) }, 'key', name, 1);
      await cluster.runtime.runFor(2000);
    }
    cluster.network.kill(writer.ip);
    const node = await cluster.start(optionsOf({ join: nodes.map(({ ip }) => ip), ...RARE }));
    await cluster.settle(portOf(node.kv).joining.schedule.joined);
    const present = () => names.filter((name) => seen(node, 'key', name) === 1);
    const afterJoin = present();
    await cluster.settle(node.kv.memberlist.join(servers.map(({ ip }) => ip)));
    expect(afterJoin).toEqual(present());
    expect(afterJoin).not.toEqual([]);
  },
);

test.each(SEEDS)(
  'a newcomer gets a value that only one server has kept (seed %i)',
  async (seed) => {
    const cluster = new TestCluster(seed);
    const server = { handOverUnknownCodecs: true };
    const [first] = await group(cluster, Array(11).fill(server));
    const writer = await cluster.start(optionsOf(RARE));
    await put(cluster, { client: writer.kv.client(rareCodec) }, 'key', 'name', 1);
    const keeper = await cluster.start(optionsOf({ join: [writer.ip], ...server }));
    await cluster.settle(writer.kv.shutdown());
    // A server keeps values of an unknown codec from no join but its own first.
    await cluster.settle(keeper.kv.memberlist.join([first.ip]));
    await cluster.runtime.runFor(3000);
    const [node] = await add(cluster, RARE);
    await cluster.settle(portOf(node.kv).joining.schedule.joined);
    expect(seen(node, 'key', 'name')).toBe(1);
  },
);

test.each([
  [3, 0],
  [11, 0],
  [0, 7],
  [5, 5],
])(
  'a new server takes over what one old server has kept, among %i more servers and %i programs',
  async (servers, programs) => {
    const server = { handOverUnknownCodecs: true };
    for (let seed = 1; seed <= 8; seed++) {
      const cluster = new TestCluster(seed);
      const others = await group(cluster, [
        ...Array(servers).fill(server),
        ...Array(programs).fill({}),
      ]);
      const writer = await cluster.start(optionsOf(RARE));
      await put(cluster, { client: writer.kv.client(rareCodec) }, 'key', 'name', 1);
      const keeper = await cluster.start(optionsOf({ join: [writer.ip], ...server }));
      await cluster.settle(writer.kv.shutdown());
      await cluster.settle(keeper.kv.memberlist.join([others[0].ip]));
      await cluster.runtime.runFor(3000);
      const join = [...others, keeper].map(({ ip }) => ip);
      const next = await cluster.start(optionsOf({ join, ...server }));
      await cluster.settle(portOf(next.kv).joining.schedule.joined);
      await cluster.settle(keeper.kv.shutdown());
      const node = await cluster.start(optionsOf({ join: [next.ip], ...RARE }));
      expect(seen(node, 'key', 'name'), `seed ${seed}`).toBe(1);
    }
  },
);

test('decoding leaves out the tombstones that are known', () => {
  const decode = (json, known) =>
    mapCodec.decode(new TextEncoder().encode(JSON.stringify(json)), known);
  const known = decode({ same: { t: 1, d: true }, older: { t: 1, d: true }, live: { t: 2, v: 0 } });
  const received = { same: { t: 1, d: true }, older: { t: 2, d: true }, live: { t: 2, d: true } };
  expect(decode(received, known).mergeContent().toSorted()).toEqual(['live', 'older']);
});

test('a newcomer gets the values of a seed that has the same name', async () => {
  const cluster = new TestCluster();
  const config = { name: 'twin', randomizeName: false };
  const seed = await cluster.start({ config });
  await put(cluster, seed, 'key', 'name', 1);
  const newcomer = await cluster.start({ config, more: { join: [seed.ip] } });
  expect(seen(newcomer, 'key', 'name')).toBe(1);
});
