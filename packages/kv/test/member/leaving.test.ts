import { afterEach, describe, expect, test } from 'vitest';
import { LwwMap } from '../../src/index.ts';
import { portOf } from '../../src/internal.ts';
import { PORT, put, seen, TestCluster, type TestNode } from '../support/cluster.ts';

let cluster = new TestCluster();
const fresh = (seed?: number): TestCluster => {
  cluster = new TestCluster(seed);
  return cluster;
};
afterEach(() => cluster.close());

const memberCounts = (nodes: readonly TestNode[]) =>
  nodes.map(({ kv }) => portOf(kv).status().members.length);

describe('leaving', () => {
  test('sends own changes first, then the others remove the node at once', async () => {
    const c = fresh();
    const nodes = await c.startMany(3);
    const [, second, third] = nodes;
    if (second === undefined || third === undefined) return expect.unreachable();
    await c.runtime.runFor(5000);
    await put(c, third, 'k', 'a', 1);
    await c.settle(third.kv.leave());
    await third.kv.close();
    await c.runtime.runFor(500);
    expect(memberCounts([second])).toEqual([2]);
    expect(seen(second, 'k', 'a')).toBe(1);
    expect(third.kv.state.type).toBe('terminated');
  });

  test('refuses the changes that it could not hand over, and hands over the others', async () => {
    const c = fresh();
    const [first, second] = await c.startMany(2, { config: { gossip: { pushPullIntervalMs: 0 } } });
    await c.runtime.runFor(5000);
    const visits = first.kv.counter('visits');
    await visits.add(1);
    const written = first.kv.values().set('before', 1);
    const left = first.kv.shutdown();
    await written;
    const late = [
      visits.add(1),
      first.client.cas('k', () => undefined),
      first.kv.values().set('k', 1),
    ];
    for (const { reason } of await c.settle(Promise.allSettled(late)))
      expect(reason).toHaveProperty('code', 'ML_KV_CLOSED');
    await c.settle(left);
    expect(await second.kv.counter('visits').value()).toBe(1);
    expect(await second.kv.values().get('before')).toBe(1);
  });

  test('waits for own changes to be sent, but only up to the limit', async () => {
    const c = fresh();
    const config = { gossip: { gossipIntervalMs: 60_000 }, leaveTimeoutMs: 1000 };
    // Without probes, on which the change would be piggybacked.
    const nodes = await c.startMany(2, { config, more: { gossip: { probeIntervalMs: 0 } } });
    const [first] = nodes;
    if (first === undefined) return expect.unreachable();
    await c.runtime.runFor(1000);
    await put(c, first, 'k', 'a', 1);
    const startedAt = c.runtime.now;
    await c.settle(first.kv.leave());
    expect(c.runtime.now - startedAt).toBeGreaterThanOrEqual(10_000);
    expect(c.runtime.now - startedAt).toBeLessThan(12_000);
  });

  test('is done at once when the node is alone, and can be called twice', async () => {
    const c = fresh();
    const node = await c.start();
    await put(c, node, 'k', 'a', 1);
    const startedAt = c.runtime.now;
    await c.settle(Promise.all([node.kv.leave(), node.kv.leave()]));
    expect(c.runtime.now).toBe(startedAt);
    await Promise.all([node.kv.close(), node.kv.close()]);
    expect(await node.kv.ended()).toEqual({ type: 'terminated' });
    await expect(node.client.get('k')).rejects.toMatchObject({ code: 'ML_KV_CLOSED' });
    await expect(node.client.cas('k', () => new LwwMap())).rejects.toMatchObject({
      code: 'ML_KV_CLOSED',
    });
  });

  test('ends a start that is under way, and tells those that know the node already', async () => {
    const c = fresh();
    const first = await c.start();
    const silent = Array.from({ length: 5 }, (_, i) => `10.0.1.${i}:${PORT}`);
    const second = c.prepare({ config: { join: [`${first.ip}:${PORT}`, ...silent] } });
    const started = expect(second.kv.start()).rejects.toBeDefined();
    await c.runtime.runUntil(() => first.kv.memberlist?.memberCount === 2, { limitMs: 20_000 });
    await c.runtime.runFor(100);
    await c.settle(second.kv.leave());
    await started;
    await c.runtime.runFor(1000);
    expect(portOf(first.kv).journal.entries()[0]).toMatchObject({
      kind: 'left',
      subject: second.kv.name,
    });
  });
});

test('close() sends a write that no round of gossip has carried yet', async () => {
  const c = fresh();
  const [closing, other] = await c.startMany(2);
  await c.runtime.runFor(5000);
  await put(c, closing, 'k', 'a', 1);
  await c.settle(closing.kv.close());
  await c.runtime.runFor(100);
  expect(seen(other, 'k', 'a')).toBe(1);
});
