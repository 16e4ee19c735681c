import { expect, test, vi } from 'vitest';
import { portOf } from '../../src/internal.ts';
import { mapCodec, put, seen, TestCluster } from '../support/cluster.ts';

/** Only push/pulls carry changes. */
const gossip = {
  gossipNodes: 0,
  probeIntervalMs: 0,
  compression: false,
  pushPullIntervalMs: 30_000,
};
const LONG = 'x'.repeat(10_000);

/** Two members that have written the items of the key `big` in opposite orders. */
async function pair(second = {}) {
  const cluster = new TestCluster();
  const codec = {
    ...mapCodec,
    encode: vi.fn(mapCodec.encode),
    canonical: vi.fn(mapCodec.canonical),
  };
  const add = async (more) =>
    (await cluster.startMany(1, { codecs: [codec], more: { gossip: { ...gossip, ...more } } }))[0];
  const [a, b] = [await add(), await add(second)];
  await put(cluster, a, 'big', 'a', LONG);
  await put(cluster, b, 'big', 'b', LONG);
  const bytesOfMinute = async () => {
    const before = cluster.network.totalTraffic().streamBytes;
    await cluster.runtime.runFor(61_000);
    return cluster.network.totalTraffic().streamBytes - before;
  };
  await bytesOfMinute();
  await bytesOfMinute();
  return { cluster, codec, a, b, add, bytesOfMinute };
}

test('equal stores send and encode no value, K-82', async () => {
  const { codec, a, b, bytesOfMinute } = await pair();
  expect([seen(a, 'big', 'b'), seen(b, 'big', 'a')]).toEqual([LONG, LONG]);
  vi.clearAllMocks();
  expect(await bytesOfMinute()).toBeLessThan(3000);
  expect([codec.encode.mock.calls, codec.canonical.mock.calls]).toEqual([[], []]);
});

test('one push/pull sends the keys that differ in both directions, and no others', async () => {
  const { cluster, a, b, bytesOfMinute } = await pair({ pushPullIntervalMs: 0 });
  await put(cluster, a, 'of-a', 'n', 1);
  await put(cluster, b, 'of-b', 'n', 2);
  expect(await bytesOfMinute()).toBeLessThan(3000);
  expect([seen(b, 'of-a', 'n'), seen(a, 'of-b', 'n')]).toEqual([1, 2]);
});

test('a live tombstone is a difference, and an expired one is not', async () => {
  const { cluster, a, b, add, bytesOfMinute } = await pair();
  await put(cluster, a, 'big', 'gone', 1);
  await a.client.cas('big', (map) => map.delete('gone'));
  await bytesOfMinute();
  expect(portOf(b.kv).entry('big').value.mergeContent()).toContain('gone');
  await cluster.runtime.runFor(600_000);
  expect(
    portOf((await add()).kv)
      .entry('big')
      .value.mergeContent(),
  ).not.toContain('gone');
  await bytesOfMinute();
  expect(await bytesOfMinute()).toBeLessThan(LONG.length);
});

test.each(['a', 'b'])('a key that %s deletes is deleted on both', async (who) => {
  const both = await pair({ pushPullIntervalMs: 0 });
  await both[who].client.delete('big');
  await both.cluster.runtime.runFor(30_100);
  expect([await both.a.client.list(''), await both.b.client.list('')]).toEqual([[], []]);
});

test('a member that does not announce digests gets full states', async () => {
  const { cluster, bytesOfMinute } = await pair({ newsAtOnce: false, pushPullIntervalMs: 0 });
  expect(await bytesOfMinute()).toBeGreaterThan(8 * LONG.length);
  expect(cluster.log.lines.filter(({ message }) => message.includes('refused'))).toEqual([]);
});

test('an observer of all keys declines digests, and gets a full state', async () => {
  const { cluster, a, b, bytesOfMinute } = await pair({ pushPullIntervalMs: 0 });
  portOf(b.kv).observe();
  await put(cluster, a, 'new', 'n', 1);
  await bytesOfMinute();
  expect(seen(b, 'new', 'n')).toBe(1);
});

test('an observer of one codec compares the other keys by their digests', async () => {
  const { cluster, a, b, bytesOfMinute } = await pair({ pushPullIntervalMs: 0 });
  portOf(b.kv).observe({ id: 'other' });
  await put(cluster, a, 'new', 'n', 1);
  expect(await bytesOfMinute()).toBeLessThan(LONG.length);
  expect(seen(b, 'new', 'n')).toBe(1);
});

test('an observer answers digests with the observed keys of a third member, K-65', async () => {
  const { cluster, a, b, add, bytesOfMinute } = await pair({ pushPullIntervalMs: 0 });
  const c = await add();
  await bytesOfMinute();
  portOf(b.kv).observe(mapCodec);
  cluster.network.partition([a.ip], [c.ip]);
  await put(cluster, c, 'new', 'n', 1);
  for (let minute = 0; minute < 5; minute++) await bytesOfMinute();
  expect([seen(b, 'new', 'n'), seen(a, 'new', 'n')]).toEqual([1, 1]);
});

test('a codec whose canonical() throws is compared by its encoding', async () => {
  const { cluster, codec, a, b, bytesOfMinute } = await pair({ pushPullIntervalMs: 0 });
  codec.canonical.mockImplementation(() => JSON.parse(''));
  await put(cluster, a, 'new', 'n', 1);
  await bytesOfMinute();
  expect(seen(b, 'new', 'n')).toBe(1);
});

test('a member without a codec is sent none of its keys, and still gets the others', async () => {
  const { cluster, a, b, bytesOfMinute } = await pair();
  const codec = { ...mapCodec, id: 'only-a' };
  await cluster.runtime.settle(portOf(a.kv).addCodec(codec));
  await put(cluster, { ...a, client: a.kv.client(codec) }, 'own', 'n', LONG);
  await put(cluster, a, 'common', 'n', 1);
  expect(await bytesOfMinute()).toBeLessThan(LONG.length);
  expect(seen(b, 'common', 'n')).toBe(1);
  expect(await bytesOfMinute()).toBeLessThan(3000);
});

test('a codec that is added late pulls the full state only of a member that has its values, K-70', async () => {
  const { cluster, a, add } = await pair();
  const late = { ...mapCodec, id: 'late' };
  const others = [await add(), await add(), await add()];
  await cluster.runtime.runFor(1000);
  const bytesOf = async ({ kv }) => {
    const before = cluster.network.totalTraffic().streamBytes;
    await cluster.runtime.settle(portOf(kv).addCodec(late));
    return cluster.network.totalTraffic().streamBytes - before;
  };
  expect(await bytesOf(a)).toBeLessThan(LONG.length);
  await put(cluster, { ...a, client: a.kv.client(late) }, 'own', 'n', 1);
  expect(await bytesOf(others[0])).toBeLessThan(3 * LONG.length);
  expect(seen({ ...others[0], client: others[0].kv.client(late) }, 'own', 'n')).toBe(1);
});
