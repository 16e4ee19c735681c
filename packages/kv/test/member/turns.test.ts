import { afterEach, expect, test } from 'vitest';
import { joinPairs } from '../../src/codecs/full-state.ts';
import type { AnyMergeable, Codec } from '../../src/index.ts';
import { portOf } from '../../src/internal.ts';
import { utf8 } from '../support/bytes.ts';
import { mapCodec, TestCluster, type TestNode } from '../support/cluster.ts';
import { pairBytes, RawPeer } from '../support/raw-peer.ts';

let cluster = new TestCluster();
afterEach(() => cluster.close());

/** A node on which decoding one value takes 10 ms, and how many values it decodes in each turn of the event loop. */
async function slowNode(
  join: readonly string[] = [],
  queues = {},
): Promise<{ node: TestNode; turns: readonly number[] }> {
  const { timers, random, log, clock } = cluster.runtime.node('slow');
  const turns = [0];
  let workedMs = 0;
  const after: typeof timers.after = (delayMs, run) =>
    timers.after(delayMs, () => {
      turns.push(0);
      run();
    });
  const slow: Codec<AnyMergeable> = {
    ...mapCodec,
    decode: (bytes) => {
      turns[turns.length - 1] = (turns.at(-1) ?? 0) + 1;
      workedMs += 10;
      return mapCodec.decode(bytes);
    },
  };
  const runtime = {
    timers: { after, every: timers.every.bind(timers) },
    random,
    log,
    clock: { now: () => clock.now() + workedMs, unixMs: () => clock.unixMs() },
  };
  const node = await cluster.start({
    codecs: [slow],
    config: { join, ...queues },
    more: { runtime },
  });
  return { node, turns };
}

/** Several messages as one. */
function compound(parts: readonly Uint8Array[]): Uint8Array {
  const lengths = parts.flatMap(({ length }) => [length >> 8, length & 255]);
  return Uint8Array.of(7, parts.length, ...lengths, ...parts.flatMap((part) => [...part]));
}

const pair = (i: number) =>
  pairBytes({ key: `key ${i}`, codec: 'map', value: utf8('{"a":{"t":1,"v":1}}') });
const message = (i: number) => Uint8Array.of(8, ...pair(i));
const pairs = Array.from({ length: 100 }, (_, i) => pair(i));

test('a full state that takes long to merge is merged in several turns', async () => {
  cluster = new TestCluster();
  const { node, turns } = await slowNode();
  const peer = await RawPeer.create(cluster);
  await peer.exchange(node, joinPairs(pairs));
  await cluster.runtime.runFor(100);
  expect(portOf(node.kv).status().store).toHaveLength(100);
  expect(Math.max(...turns)).toBeLessThanOrEqual(3);
});

test('messages that take long to merge are merged in several turns', async () => {
  cluster = new TestCluster();
  const { node, turns } = await slowNode();
  const peer = await RawPeer.create(cluster);
  for (const bytes of pairs) peer.send(node, Uint8Array.of(8, ...bytes));
  await cluster.runtime.runFor(100);
  expect(portOf(node.kv).status().store).toHaveLength(100);
  expect(Math.max(...turns)).toBeLessThanOrEqual(3);
});

test('messages are dropped and counted when more come than can be merged', async () => {
  cluster = new TestCluster();
  const { node, turns } = await slowNode();
  const peer = await RawPeer.create(cluster);
  const messages = Array.from({ length: 2000 }, (_, i) => message(i));
  const tenth = (i: number) => compound(messages.slice(i * 200, (i + 1) * 200));
  peer.send(node, compound(Array.from({ length: 10 }, (_, i) => tenth(i))));
  await cluster.runtime.runFor(1000);
  const dropped = node.metrics.value('memberlist_client_received_broadcasts_dropped_total') ?? 0;
  expect(dropped).toBeGreaterThan(0);
  expect(portOf(node.kv).status().store).toHaveLength(2000 - dropped);
  expect(Math.max(...turns)).toBeLessThanOrEqual(4);
});

test('an address whose messages take too long to merge is ignored for a while', async () => {
  cluster = new TestCluster();
  const { node } = await slowNode();
  const peer = await RawPeer.create(cluster);
  const send = (from: number) =>
    peer.send(node, compound(Array.from({ length: 200 }, (_, i) => message(from + i))));
  for (let from = 0; from < 1000; from += 200) {
    send(from);
    await cluster.runtime.runFor(10);
  }
  const refused = node.metrics.value('ml_gossip_rejected_total', { reason: 'cpu_limit' });
  expect(refused).toBeGreaterThan(0);
  expect(portOf(node.kv).status().store.length).toBeLessThan(1000);
});

test('a node has started when it has merged all that it got from the first members', async () => {
  cluster = new TestCluster();
  const first = await cluster.start();
  const peer = await RawPeer.create(cluster);
  await peer.exchange(first, joinPairs(pairs));
  const { node } = await slowNode([`${first.ip}:7946`]);
  expect(portOf(node.kv).status().store).toHaveLength(100);
});

test.each([
  { received: 1024, processed: 1024, keys: 1, dropped: 0 },
  { received: 1024, processed: 10, keys: 1, dropped: 28 },
  { received: 1024, processed: 10, keys: 40, dropped: 0 },
  { received: 20, processed: 10, keys: 40, dropped: 18 },
  { received: 20, processed: 1024, keys: 1, dropped: 0 },
])(
  'queue sizes $received and $processed drop $dropped of 40 slow changes to $keys keys',
  async ({ received, processed, keys, dropped }) => {
    cluster = new TestCluster();
    const queues = { receivedQueueSize: received, perKeyQueueSize: processed };
    const { node } = await slowNode([], queues);
    const changes = Array.from({ length: 40 }, (_, i) => {
      const value = utf8(`{"item ${i}":{"t":1,"v":1}}`);
      return Uint8Array.of(8, ...pairBytes({ key: `key ${i % keys}`, codec: 'map', value }));
    });
    (await RawPeer.create(cluster)).send(node, compound(changes));
    await cluster.runtime.runFor(1000);
    expect(node.metrics.value('memberlist_client_received_broadcasts_dropped_total')).toBe(dropped);
  },
);

test('retransmissions of a message are counted, but decoded only once', async () => {
  cluster = new TestCluster();
  const { node, turns } = await slowNode();
  const peer = await RawPeer.create(cluster);
  for (const i of [1, 2, 1, 2, 1]) await peer.message(node, pair(i));
  expect(turns.reduce((sum, count) => sum + count)).toBe(2);
  expect(node.metrics.value('memberlist_client_received_broadcasts_total')).toBe(5);
});
