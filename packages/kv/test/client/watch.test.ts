import { afterEach, describe, expect, test } from 'vitest';
import { jsonLww, type LwwMap } from '../../src/index.ts';
import { emptyMap, mapCodec, put, TestCluster, type TestNode } from '../support/cluster.ts';

let cluster = new TestCluster();
const fresh = (): TestCluster => {
  cluster = new TestCluster();
  return cluster;
};
afterEach(() => cluster.close());

/** Reads a watch and collects the values under `name`. */
function record(
  source: AsyncIterable<LwwMap<unknown> | undefined>,
  name: string,
): { readonly seen: unknown[]; readonly done: Promise<void> } {
  const seen: unknown[] = [];
  const done = (async () => {
    for await (const value of source) seen.push(value?.get(name));
  })();
  return { seen, done };
}

async function write(c: TestCluster, node: TestNode, value: number): Promise<void> {
  await put(c, node, 'k', 'a', value);
}

describe('a watch of a key', () => {
  test('starts with the present value, then gets each change', async () => {
    const c = fresh();
    const node = await c.start();
    const { seen, done } = record(node.client.watchKey('k'), 'a');
    await c.runtime.runFor(1);
    for (const value of [1, 2]) {
      await write(c, node, value);
      await c.runtime.runFor(1);
    }
    expect(seen).toEqual([undefined, 1, 2]);
    await node.kv.close();
    await done;
  });

  test('gives a slow reader only the newest value', async () => {
    const c = fresh();
    const node = await c.start();
    const watch = node.client.watchKey('k')[Symbol.asyncIterator]();
    await watch.next();
    for (const value of [1, 2, 3]) await write(c, node, value);
    expect((await watch.next()).value?.get('a')).toBe(3);
    await watch.return?.();
  });

  test('returns the same object while nothing changes', async () => {
    const c = fresh();
    const node = await c.start();
    await write(c, node, 1);
    expect(await node.client.get('k')).toBe(await node.client.get('k'));
  });

  test('is notified once for all changes within a notify interval', async () => {
    const c = fresh();
    const node = await c.start({ config: { notifyIntervalMs: 1000 } });
    const { seen } = record(node.client.watchKey('k'), 'a');
    await c.runtime.runFor(10);
    for (const value of [1, 2, 3]) await write(c, node, value);
    await c.runtime.runFor(989);
    expect(seen).toEqual([undefined]);
    await c.runtime.runFor(3000);
    expect(seen).toEqual([undefined, 3]);
    await write(c, node, 4);
    await c.runtime.runFor(1000);
    expect(seen).toEqual([undefined, 3, 4]);
    expect(node.metrics.value('memberlist_client_pending_key_notifications')).toBe(1);
  });

  test('does not get changes of other keys', async () => {
    const c = fresh();
    const node = await c.start();
    const { seen } = record(node.client.watchKey('k'), 'a');
    await c.runtime.runFor(1);
    await put(c, node, 'other', 'a', 1);
    await c.runtime.runFor(1);
    expect(seen).toEqual([undefined]);
  });

  test.each([0, 100])(
    'waits for the join without limit (notify interval %i)',
    async (notifyIntervalMs) => {
      const c = fresh();
      c.setSeeds();
      const node = await c.start({
        config: { join: ['dns+seeds:7946'], maxJoinRetries: 0, notifyIntervalMs },
      });
      const { seen } = record(node.client.watchKey('k'), 'a');
      await c.runtime.runFor(120_000);
      expect(seen).toEqual([]);
      const other = await c.start();
      await write(c, other, 1);
      await c.settle(other.kv.memberlist.join(`${node.ip}:7946`));
      await c.runtime.runFor(300);
      expect(seen).toEqual([1]);
    },
  );

  test('ends when the store closes, and fails with the reason of its signal', async () => {
    const c = fresh();
    const node = await c.start();
    const abort = new AbortController();
    const ends = record(node.client.watchKey('k'), 'a');
    const aborts = record(node.client.watchKey('k', { signal: abort.signal }), 'a');
    await c.runtime.runFor(1);
    const reason = new RangeError('enough');
    abort.abort(reason);
    await expect(aborts.done).rejects.toBe(reason);
    await node.kv.close();
    await ends.done;
    expect(ends.seen).toEqual([undefined]);
  });
});

describe('a watch of a prefix', () => {
  test('gets each change, also two of the same key', async () => {
    const c = fresh();
    const node = await c.start();
    const told: unknown[] = [];
    void (async () => {
      for await (const { key, value } of node.client.watchPrefix('a/')) {
        told.push([key, value?.get('x')]);
      }
    })();
    await c.runtime.runFor(1);
    await put(c, node, 'a/1', 'x', 1);
    await put(c, node, 'b', 'x', 2);
    await put(c, node, 'a/2', 'x', 3);
    await c.runtime.runFor(1);
    await put(c, node, 'a/1', 'x', 4);
    await c.runtime.runFor(1);
    expect(told).toEqual([
      ['a/1', 1],
      ['a/2', 3],
      ['a/1', 4],
    ]);
  });

  test('coalesces by key for a stalled reader, and skips only keys that came and went', async () => {
    const c = fresh();
    const node = await c.start({ config: { watchPrefixBufferSize: 2 } });
    const watch = node.client.watchPrefix('a/')[Symbol.asyncIterator]();
    const first = watch.next();
    await c.runtime.runFor(1);
    await put(c, node, 'a/0', 'x', 0);
    await first;
    await node.client.delete('a/0');
    for (const i of [1, 2, 3, 1]) await put(c, node, `a/${i}`, `x`, i);
    for (let i = 0; i < 100; i++) {
      await put(c, node, `a/brief/${i}`, 'x', i);
      await node.client.delete(`a/brief/${i}`);
    }
    await node.kv.close();
    const keys: string[] = [];
    for await (const { key } of { [Symbol.asyncIterator]: () => watch }) keys.push(key);
    expect(keys.filter((key) => !key.includes('brief'))).toEqual(['a/0', 'a/1', 'a/2', 'a/3']);
    expect(keys.length).toBeLessThanOrEqual(10);
    const dropped = 'memberlist_client_watch_prefix_dropped_notifications';
    expect(node.metrics.value(dropped, { prefix: 'a/' })).toBe(104 - keys.length);
  });

  test('skips keys of other codecs', async () => {
    const c = fresh();
    const other = jsonLww('other');
    const node = await c.start({ codecs: [mapCodec, other] });
    const watch = node.client.watchPrefix('')[Symbol.asyncIterator]();
    const first = watch.next();
    await c.runtime.runFor(1);
    await node.kv.client(other).cas('a', () => emptyMap().set('x', 1, 1e12));
    await put(c, node, 'b', 'x', 1);
    expect((await first).value?.key).toBe('b');
    await watch.return?.();
  });
});
