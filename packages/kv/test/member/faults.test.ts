import { afterEach, describe, expect, test } from 'vitest';
import { portOf } from '../../src/internal.ts';
import { emptyMap, PORT, put, seen, TestCluster, type TestNode } from '../support/cluster.ts';

let cluster = new TestCluster();
afterEach(() => cluster.close());

const HOUR_MS = 3_600_000;

/** Three members. The first is partitioned from the others until the result is disposed. */
async function cutOff(): Promise<{
  readonly one: TestNode;
  readonly other: TestNode;
  readonly cut: Disposable;
}> {
  cluster = new TestCluster();
  const config = { rejoinIntervalMs: 30_000 };
  const [one, other, third] = await cluster.startMany(3, { config });
  if (one === undefined || other === undefined || third === undefined) return expect.unreachable();
  await put(cluster, one, 'k', 'a', 'old');
  await cluster.runtime.runFor(5000);
  return { one, other, cut: cluster.network.partition([one.ip], [other.ip, third.ip]) };
}

const valuesOf = (name: string) => cluster.nodes.map((node) => seen(node, 'k', name));

test('both sides of a partition can write one item, and then the later clock wins, not the later write', async () => {
  const { one, other, cut } = await cutOff();
  const ahead = cluster.runtime.clock.unixMs() + HOUR_MS;
  await one.client.cas('k', (map = emptyMap()) => map.set('a', 'clock ahead', ahead));
  await cluster.runtime.runFor(1000);
  await put(cluster, other, 'k', 'a', 'written later');
  await put(cluster, other, 'k', 'b', 'another item');
  cut[Symbol.dispose]();
  await cluster.runtime.runFor(60_000);
  expect(valuesOf('a')).toEqual(['clock ahead', 'clock ahead', 'clock ahead']);
  expect(valuesOf('b')).toEqual(['another item', 'another item', 'another item']);
});

describe('a deletion that some members have not heard of', () => {
  test('takes with it what they write meanwhile', async () => {
    const { one, other, cut } = await cutOff();
    await one.client.delete('k');
    await put(cluster, other, 'k', 'b', 'accepted');
    expect((await other.client.get('k'))?.get('b')).toBe('accepted');
    await cluster.runtime.runFor(10_000);
    cut[Symbol.dispose]();
    await cluster.runtime.runFor(120_000);
    for (const node of cluster.nodes) expect(await node.client.get('k')).toBeUndefined();
  });

  test('is undone if the others have forgotten it before they can tell them', async () => {
    const { one, cut } = await cutOff();
    await one.client.delete('k');
    await cluster.runtime.runFor(120_000);
    expect(portOf(one.kv).entry('k')).toBeUndefined();
    cut[Symbol.dispose]();
    await cluster.runtime.runFor(60_000);
    expect(valuesOf('a')).toEqual(['old', 'old', 'old']);
  });
});

test('what was written a second before a crash is kept by the others, who pass it on', async () => {
  cluster = new TestCluster();
  const [, other, victim] = await cluster.startMany(5);
  if (other === undefined || victim === undefined) return expect.unreachable();
  await put(cluster, victim, 'k', 'a', 1);
  await cluster.runtime.runFor(1000);
  cluster.network.kill(victim.ip);
  await cluster.runtime.runFor(1000);
  const late = await cluster.start({ config: { join: [`${other.ip}:${PORT}`] } });
  const living = cluster.nodes.filter((node) => node !== victim);
  expect(living.map((node) => seen(node, 'k', 'a'))).toEqual([1, 1, 1, 1, 1]);
  expect((await late.client.get('k'))?.get('a')).toBe(1);
});

test('an unreachable member gossips its own writes, but not those that it pulls, G-56', async () => {
  cluster = new TestCluster();
  const first = await cluster.start();
  const transport = cluster.network.transport({ host: '10.0.0.9', port: PORT });
  const listen = transport.listen.bind(transport);
  transport.listen = (handler) => listen({ ...handler, onPacket() {} });
  const lost = await cluster.start({ more: { transport, join: [first.ip] } });
  await cluster.runtime.runFor(9000);
  expect(lost.kv.memberlist.isReachable).toBe(false);
  const received = () => first.metrics.value('memberlist_client_received_broadcasts_total');
  const before = received();
  await put(cluster, first, 'k', 'a', 1);
  await cluster.runtime.runFor(4000);
  expect([seen(lost, 'k', 'a'), received()]).toEqual([1, before]);
  await put(cluster, lost, 'k', 'b', 2);
  await cluster.runtime.runFor(500);
  expect(received()).toBeGreaterThan(before);
});
