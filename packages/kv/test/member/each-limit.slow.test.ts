import { afterEach, expect, test } from 'vitest';
import { CounterShares } from '../../src/codecs/counter.ts';
import { counterCodec, type LimitName, type MemberlistKv } from '../../src/index.ts';
import { mapCodec, put, TestCluster, type TestNode } from '../support/cluster.ts';

let cluster = new TestCluster();
afterEach(() => cluster.close());

interface Filling {
  readonly limits?: { readonly maxKeys?: number; readonly maxBytes?: number };
  /** Takes a little more of the limit. */
  readonly write: (node: TestNode, at: number) => Promise<unknown>;
}

const LARGE = 'x'.repeat(60_000);
const longKey = (at: number) => `${at}`.padEnd(250, '.');

/** Stores a counter with the shares of a thousand crashed processes. */
async function addCrashed(kv: MemberlistKv, key: string): Promise<void> {
  const shares = Array.from(
    { length: 1000 },
    (_, n) => [`gone${n}.${Number.parseInt(key, 10) + 1}`, { added: 1, taken: 0 }] as const,
  );
  await kv.client(counterCodec).cas(key, () => new CounterShares(new Map(shares)));
}

const FILLINGS: Record<LimitName, Filling> = {
  store_keys: {
    limits: { maxKeys: 100 },
    write: ({ kv }, at) => kv.counter(`${at}`).add(),
  },
  store_bytes: {
    limits: { maxBytes: 100_000 },
    write: (node, at) => put(cluster, node, `${at}`, 'a', 'x'.repeat(1000)),
  },
  plain_values: { write: ({ kv }, at) => kv.values().set(`${at}`, LARGE) },
  plain_deletes: { write: ({ kv }, at) => kv.values().delete(longKey(at)) },
  ephemeral_values: {
    write: ({ kv }, at) => kv.ephemeral({ ttlMs: 600_000 }).set(`${at}`, LARGE),
  },
  counter_shares: {
    write: async ({ kv }, at) => {
      await addCrashed(kv, longKey(at));
      await kv.counter(longKey(at)).add();
    },
  },
  counter_deletes: {
    write: async ({ kv }, at) => {
      await addCrashed(kv, longKey(at));
      await kv.counter(longKey(at)).delete();
    },
  },
};

test.for(Object.entries(FILLINGS))(
  '%s warns once at half, and its gauge is near 1 when it refuses a write',
  async ([limit, { limits = {}, write }]) => {
    cluster = new TestCluster();
    const node = await cluster.start({ codecs: [mapCodec, counterCodec], more: limits });
    const used = () => node.metrics.value('ml_kv_limit_used_ratio', { limit });
    const warnings = () =>
      cluster.log.lines.filter(
        ({ message, fields }) => message.includes('half full') && fields.limit === limit,
      );
    expect(used()).toBe(0);
    let at = 0;
    while (warnings().length === 0) await write(node, at++);
    expect(used()).toBeCloseTo(0.53, 1);
    const fill = async () => {
      for (const end = 3 * at; at < end;) await write(node, at++);
    };
    await expect(fill()).rejects.toMatchObject({ limit });
    expect(used()).toBeGreaterThan(0.875);
    expect(node.metrics.value('ml_kv_store_fill_ratio')).toBe(used());
    expect(warnings()).toHaveLength(1);
  },
);
