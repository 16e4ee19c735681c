import { afterEach, describe, expect, test } from 'vitest';
import { portOf } from '../../src/internal.ts';
import { put, seen, TestCluster } from '../support/cluster.ts';
import { RawPeer } from '../support/raw-peer.ts';

let cluster = new TestCluster();
const fresh = (): TestCluster => {
  cluster = new TestCluster();
  return cluster;
};
afterEach(() => cluster.close());

const config = { deletedKeyTimeoutMs: 30_000 };

describe('a deleted key', () => {
  test('is remembered until it is purged, one to two timeouts later', async () => {
    const c = fresh();
    const node = await c.start({ config });
    await put(c, node, 'k', 'a', 1);
    await node.client.delete('k');
    await node.client.delete('k');
    await node.client.delete('absent');
    expect(portOf(node.kv).status().store).toMatchObject([{ key: 'k', deleted: true, version: 2 }]);
    await c.runtime.runFor(30_000);
    expect(portOf(node.kv).entry('k')?.deleted).toBe(true);
    await c.runtime.runFor(30_000);
    expect(portOf(node.kv).entry('k')).toBeUndefined();
    expect(node.metrics.series('memberlist_client_kv_store_value_tombstones')).toEqual([]);
  });

  test('cannot be read any more, on any node that knows of the deletion', async () => {
    const c = fresh();
    const nodes = await c.startMany(3, { config });
    const [first, , last] = nodes;
    if (first === undefined || last === undefined) return expect.unreachable();
    await put(c, first, 'k', 'a', 1);
    await c.runtime.runUntil(() => seen(last, 'k', 'a') === 1, { limitMs: 5000 });
    await last.client.delete('k');
    expect([await last.client.get('k'), await last.client.list('')]).toEqual([undefined, []]);
    await c.runtime.runUntil(() => nodes.every((node) => portOf(node.kv).entry('k')?.deleted), {
      limitMs: 5000,
    });
    for (const node of nodes) expect(await node.client.get('k')).toBeUndefined();
  });

  test('is purged on every node', async () => {
    const c = fresh();
    const nodes = await c.startMany(3, { config });
    const [first, , last] = nodes;
    if (first === undefined || last === undefined) return expect.unreachable();
    await put(c, first, 'k', 'a', 1);
    await c.runtime.runUntil(() => seen(last, 'k', 'a') === 1, { limitMs: 5000 });
    await last.client.delete('k');
    await c.runtime.runFor(65_000);
    expect(nodes.map((node) => portOf(node.kv).status().store)).toEqual([[], [], []]);
    const dropped = 'memberlist_client_messages_to_broadcast_dropped_total';
    expect(nodes.map((node) => node.metrics.value(dropped))).toEqual([0, 0, 0]);
  });

  test('refuses writes until no member remembers the deletion, and says until when', async () => {
    const c = fresh();
    const nodes = await c.startMany(5, { config });
    const [node] = nodes;
    if (node === undefined) return expect.unreachable();
    await put(c, node, 'k', 'a', 1);
    await c.runtime.runFor(5000);
    const deletedAt = c.runtime.clock.unixMs();
    await node.client.delete('k');
    const refusal = { code: 'ML_KV_KEY_DELETED', key: 'k', writableUnixMs: deletedAt + 75_000 };
    await expect(put(c, node, 'k', 'b', 2)).rejects.toMatchObject(refusal);
    await c.runtime.runFor(70_000);
    // Purged, but a member whose clock is late can still hold the mark.
    expect(portOf(node.kv).entry('k')).toBeUndefined();
    await expect(put(c, node, 'k', 'b', 2)).rejects.toMatchObject(refusal);
    await c.runtime.runFor(5000);
    await put(c, node, 'k', 'c', 3);
    await c.runtime.runFor(120_000);
    for (const { client } of nodes) expect((await client.get('k'))?.entries()).toEqual([['c', 3]]);
  });

  test.each([-3_600_000, 3_600_000])(
    'refuses writes for the same time when the clock steps by %i ms',
    async (stepMs) => {
      const c = fresh();
      const node = await c.start({ config });
      await put(c, node, 'k', 'a', 1);
      await node.client.delete('k');
      await c.runtime.runFor(5000);
      node.virtual.setSkewMs(stepMs);
      const writableUnixMs = node.virtual.clock.unixMs() + 70_000;
      await expect(put(c, node, 'k', 'b', 2)).rejects.toMatchObject({ writableUnixMs });
      await c.runtime.runFor(70_000);
      await put(c, node, 'k', 'c', 3);
      await c.runtime.runFor(120_000);
      expect((await node.client.get('k'))?.entries()).toEqual([['c', 3]]);
    },
  );

  test('does not refuse an update that writes nothing', async () => {
    const c = fresh();
    const node = await c.start({ config });
    await put(c, node, 'k', 'a', 1);
    await node.client.delete('k');
    await node.client.cas('k', (map) => map?.delete('a'));
    expect(portOf(node.kv).entry('k')).toMatchObject({ deleted: true, version: 2 });
  });

  test('is never purged when the timeout is 0', async () => {
    const c = fresh();
    const node = await c.start({ config: { deletedKeyTimeoutMs: 0 } });
    await put(c, node, 'k', 'a', 1);
    await node.client.delete('k');
    await c.runtime.runFor(3_600_000);
    expect(portOf(node.kv).entry('k')?.deleted).toBe(true);
    await expect(put(c, node, 'k', 'b', 2)).rejects.toThrow('deletions are never forgotten');
  });

  test('is reported to a watch without its value, but its purge is not reported', async () => {
    const c = fresh();
    const node = await c.start({ config });
    const abort = new AbortController();
    const told: unknown[] = [];
    const watch = (async () => {
      for await (const { key, value } of node.client.watchPrefix('', { signal: abort.signal })) {
        told.push([key, value?.get('a')]);
      }
    })();
    await c.runtime.runFor(1);
    await put(c, node, 'k', 'a', 1);
    await c.runtime.runFor(1);
    await node.client.delete('k');
    await c.runtime.runFor(70_000);
    abort.abort(new RangeError('enough'));
    await expect(watch).rejects.toThrow('enough');
    expect(told).toEqual([
      ['k', 1],
      ['k', undefined],
    ]);
  });

  test('is reported even if it is purged before the next notification', async () => {
    const c = fresh();
    const node = await c.start({
      config: { deletedKeyTimeoutMs: 1000, notifyIntervalMs: 60_000 },
    });
    const watch = node.client.watchPrefix('')[Symbol.asyncIterator]();
    const first = watch.next();
    await c.runtime.runFor(1);
    await put(c, node, 'gone', 'a', 1);
    await node.client.delete('gone');
    await c.runtime.runFor(58_000);
    await put(c, node, 'kept', 'a', 1);
    await c.runtime.runFor(5000);
    expect((await first).value).toEqual({ key: 'gone', value: undefined });
    await watch.return?.();
  });

  test('is purged even if a peer deleted it with a time in the far future', async () => {
    const c = fresh();
    const node = await c.start({ config });
    const peer = await RawPeer.create(c);
    await put(c, node, 'k', 'a', 1);
    const value = new TextEncoder().encode('{}');
    await peer.pair(node, {
      key: 'k',
      codec: 'map',
      value,
      deleted: true,
      updateTimeMillis: Number.MAX_SAFE_INTEGER,
    });
    expect(portOf(node.kv).entry('k')?.deleted).toBe(true);
    await c.runtime.runFor(61_000);
    expect(portOf(node.kv).entry('k')).toBeUndefined();
  });
});
