import { seededRandom, sleep } from '@ml/runtime';
import { afterEach, expect, test } from 'vitest';
import { multiKv } from '../../src/clients.ts';
import { stringCodec } from '../../src/codecs/string.ts';
import { inMemoryKv, LwwMap } from '../../src/index.ts';
import { portOf } from '../../src/internal.ts';
import { mapCodec, PORT, TestCluster, type TestNode } from '../support/cluster.ts';

let c = new TestCluster();
afterEach(() => c.close());

/** Mirrors a prefix and one key. The prefix's reader stalls for `stallMs` after its 20th change. */
function mirror(node: TestNode, stallMs: number) {
  const seen = { node, prefix: {}, key: undefined, errors: {} };
  void (async () => {
    let count = 0;
    for await (const { key, value } of node.client.watchPrefix('p/', { includeExisting: true })) {
      seen.prefix[key] = value?.entries();
      if (++count === 20) await sleep(node.virtual, stallMs);
    }
  })().catch(({ code }) => {
    seen.errors.prefix = code;
  });
  void (async () => {
    for await (const value of node.client.watchKey('p/0')) seen.key = value?.entries();
  })().catch(({ code }) => {
    seen.errors.key = code;
  });
  return seen;
}

async function expectStoreState({ node, prefix, key, errors }: ReturnType<typeof mirror>) {
  const { kv } = node;
  const stored = {};
  // Not through the client, which rejects reads of a full store.
  for (const name of portOf(kv).keysOf(mapCodec))
    stored[name] = portOf(kv).entry(name).value.entries();
  if (node === c.nodes[2]) {
    // Its store lacks keys of the cluster, so a mirror of all would be wrong.
    expect(errors.prefix).toBe('ML_KV_INCOMPLETE');
    if (errors.key !== undefined) return expect(errors.key).toBe('ML_KV_INCOMPLETE');
  } else expect([prefix, errors]).toEqual([stored, {}]);
  expect(key).toEqual(stored['p/0']);
}

async function write({ client, virtual, name }: TestNode, key: string, kind: number) {
  const now = virtual.clock.unixMs();
  try {
    if (kind === 0) await client.delete(key);
    else if (kind < 4) await client.cas(key, (map) => map?.delete(name));
    else await client.cas(key, (map = new LwwMap()) => map.set(name, now, now));
  } catch (error) {
    expect(['ML_KV_KEY_DELETED', 'ML_KV_STORE_FULL', 'ML_KV_INCOMPLETE']).toContain(error.code);
  }
}

test.each([1, 2, 3, 4, 5, 6])(
  'watchers end up with the state of their store through bursts, partitions and wrong clocks (seed %i)',
  async (seed) => {
    c = new TestCluster(seed);
    const random = seededRandom(seed);
    const config = { join: [`10.0.0.1:${PORT}`], rejoinIntervalMs: 60_000 };
    // The last one is too small, and refuses keys.
    for (const more of [
      {},
      { notifyIntervalMs: 500 },
      { maxKeys: 40, capacity: { keys: 40, bytes: 0 } },
    ])
      await c.start({ config, more });
    await c.settle(Promise.all(c.nodes.map(({ kv }) => kv.ready())));
    const pick = () => c.nodes[random.int(3)];
    pick().virtual.setSkewMs(seed % 2 ? -600_000 : 600_000);
    const mirrors = c.nodes.map((node) => mirror(node, 0));
    let partition: Disposable | undefined;
    for (let step = 0; step < 20; step++) {
      const node = pick();
      if (step === 3) mirrors.push(mirror(node, 100_000));
      if (step === 6)
        partition = c.network.partition(
          [node.ip],
          c.nodes.filter((other) => other !== node).map(({ ip }) => ip),
        );
      if (step === 12) partition?.[Symbol.dispose]();
      const keys = Array.from({ length: step % 7 === 1 ? 220 : 6 }, (_, i) => `p/${i}`);
      await Promise.all(keys.map((key) => write(node, key, random.int(10))));
      await c.runtime.runFor(random.int(8000));
      await expectStoreState(mirrors[0]);
    }
    await c.runtime.runFor(130_000);
    c.network.partition(...c.nodes.map(({ ip }) => [ip]));
    await c.runtime.runFor(1000);
    for (const each of mirrors) await expectStoreState(each);
    expect(Object.keys(mirrors[0].prefix).length).toBeGreaterThan(128);
  },
);

test('a watcher of a multi client ends up with the state of the new primary', async () => {
  c = new TestCluster();
  const [primary, secondary] = ['a', 'b'].map((name) => ({
    name,
    client: inMemoryKv(stringCodec),
  }));
  for (const { name, client } of [primary, secondary]) {
    for (const key of [name, 'both']) await client.cas(key, () => name);
  }
  const multi = multiKv({ primary, secondary, runtime: c.runtime });
  const seen = {};
  void (async () => {
    for await (const { key, value } of multi.watchPrefix('', { includeExisting: true }))
      seen[key] = value;
  })();
  await c.runtime.runFor(1);
  multi.configure({ primary: 'b' });
  await c.runtime.runFor(1);
  expect(seen).toEqual({ b: 'b', both: 'b' });
});
