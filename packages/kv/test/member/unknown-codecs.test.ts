import { afterEach, expect, test } from 'vitest';
import { jsonLww } from '../../src/index.ts';
import { utf8 } from '../support/bytes.ts';
import { mapCodec, TestCluster, type TestNode } from '../support/cluster.ts';
import { RawPeer } from '../support/raw-peer.ts';

const future = jsonLww('future');
const observing = { more: { handOverUnknownCodecs: true } };

let cluster = new TestCluster();
afterEach(async () => {
  await cluster.close();
  cluster = new TestCluster();
});

function pairOf(items: Readonly<Record<string, string>>, t = 1, key = 'k') {
  const entries = Object.entries(items).map(([name, v]) => [name, { t, v }]);
  return { key, codec: future.id, value: utf8(JSON.stringify(Object.fromEntries(entries))) };
}

/** What a member that knows the codec reads right after it has joined through `seed`. */
async function joinThrough(seed: TestNode, key = 'k'): Promise<object> {
  const { kv } = await cluster.start({
    codecs: [mapCodec, future],
    config: { join: [seed.ip] },
  });
  const value = await kv.client(future).get(key);
  await cluster.settle(kv.close());
  return { a: value?.get('a'), b: value?.get('b') };
}

test('a joining member merges the last whole value with the recent changes, and the codec is named once', async () => {
  const observer = await cluster.start(observing);
  const peer = await RawPeer.create(cluster);
  await peer.pair(observer, pairOf({ a: 'new' }, 2));
  await peer.push(observer, pairOf({ a: 'old', b: 'old' }));
  expect(await joinThrough(observer)).toEqual({ a: 'new', b: 'old' });
  expect(peer.packets).toEqual([]);
  expect((await peer.push(observer)).userState).toHaveLength(0);
  await cluster.runtime.runFor(7_200_000);
  await peer.pair(observer, pairOf({ a: 'newer' }, 3));
  expect(cluster.log.lines.filter(({ fields }) => 'codec' in fields)).toHaveLength(1);
});

test('copies expire before tombstones do, also between members that keep rejoining each other', async () => {
  const first = await cluster.start(observing);
  await (await RawPeer.create(cluster)).push(first, pairOf({ a: 'removed since' }));
  const config = { join: [first.ip], rejoinIntervalMs: 10_000 };
  const second = await cluster.start({ ...observing, config });
  await cluster.runtime.runFor(151_000);
  expect([await joinThrough(first), await joinThrough(second)]).toEqual([{}, {}]);
});

test('a deleted key is not handed over, even if a member that missed the deletion sends it', async () => {
  const observer = await cluster.start(observing);
  const peer = await RawPeer.create(cluster);
  await peer.pair(observer, pairOf({ a: '1' }));
  await peer.pair(observer, { ...pairOf({ a: '1' }), deleted: true, updateTimeMillis: 5 });
  await peer.push(observer, pairOf({ a: '1' }));
  expect(await joinThrough(observer)).toEqual({});
});

test('the oldest copies make room', async () => {
  const observer = await cluster.start(observing);
  const peer = await RawPeer.create(cluster);
  const b = 'x'.repeat(900_000);
  for (const key of ['1', '2', '3']) await peer.push(observer, pairOf({ a: key, b }, 1, key));
  expect(await joinThrough(observer, '1')).toEqual({});
  expect(await joinThrough(observer, '3')).toMatchObject({ a: '3' });
});
