import { memoryMetrics } from '@ml/metrics';
import { describe, expect, test } from 'vitest';
import { World, warningsOf } from '../support/world.ts';

const KEYS = Array.from({ length: 100 }, (_, at) => `key-${at}`);
const SMALL = { memory: { maxBytes: 60_000 } };

/** Members whose map takes 100 kB for each copy. */
async function filled(names, options = {}) {
  const world = new World();
  const settle = (promise) => world.runtime.settle(promise);
  const mapOf = ({ cluster }) => cluster.shardedMap('keys', options);
  const start = async (joining, more = {}) => {
    const started = await world.start(joining, more);
    for (const process of started) mapOf(process);
    await world.runtime.runFor(3000);
    return started;
  };
  const forAll = (process, call) =>
    settle(Promise.all(KEYS.map((key) => call(mapOf(process), key))));
  const count = async (process) =>
    (await forAll(process, (map, key) => map.has(key))).filter(Boolean).length;
  const old = await start(names);
  await forAll(old[0], (map, key) => map.set(key, 'x'.repeat(800)));
  return { world, settle, mapOf, start, forAll, count, old };
}

const losses = ({ log }) =>
  log.lines.filter(({ message }) => message.includes('leaving with keys'));
const isReady = ({ cluster }) => cluster.status().ready;

test.each([
  ['ASCII', 'e', 1],
  ['Latin-1', 'é', 1],
  ['other text', '€', 2],
])('the budget counts %s as V8 stores it', async (_what, character, bytes) => {
  const metrics = memoryMetrics();
  const [a] = await new World().start(['a'], { metrics });
  await a.cluster.shardedMap('m').set(character.repeat(10), character.repeat(990));
  expect(metrics.value('ml_cluster_memory_bytes', { kind: 'kept' })).toBe(190 + 1000 * bytes);
});

test('the limit of a value counts UTF-8, as the message to its backup does', async () => {
  const [a] = await new World().start(['a']);
  const map = a.cluster.shardedMap('m');
  await expect(map.set('k', '€'.repeat(6e6))).rejects.toThrow('the value takes 18000000 bytes');
  expect(await map.set('k', `é${'e'.repeat(9e6)}`)).toBe(true);
});

describe.each([1, 0])('with %i backups, a smaller member that cannot hold its share', (backups) => {
  test('takes no keys and is not ready, until they fit', async () => {
    const { world, settle, mapOf, forAll, count, old } = await filled(['old'], { backups });
    const metrics = memoryMetrics();
    const [small] = await world.start(['small'], { metrics, ...SMALL });
    const held = () => metrics.value('ml_cluster_store_entries', { store: 'sharded/keys' });
    mapOf(small);
    const reason = 'does not fit memory.maxBytes, which is 60000';
    await expect(settle(small.cluster.ready({ timeoutMs: 5000 }))).rejects.toThrow(reason);
    expect(small.cluster.status().reasons[0].message).toContain(reason);
    expect(warningsOf(small).join()).toContain('no memory for');
    expect([isReady(small), held(), await count(small)]).toEqual([false, 0, 100]);

    await forAll(old[0], (map, key) => map.set(key, 1));
    await world.runtime.runFor(3000);
    await settle(old[0].cluster.leave());
    expect([isReady(small), held(), await count(small)]).toEqual([true, 100, 100]);
  });

  test('is no successor, so the last old one waits for another', async () => {
    const { world, settle, start, count, old } = await filled(['old'], { backups });
    const [small] = await start(['small'], SMALL);
    const leaving = old[0].cluster.leave();
    await world.runtime.runFor(5000);
    const [large] = await start(['large']);
    await settle(leaving);
    await world.runtime.runFor(3000);
    expect([isReady(small), await count(large), losses(old[0])]).toEqual([false, 100, []]);
  });

  test('leaves the last old one to say what is lost', async () => {
    const { settle, start, old } = await filled(['old'], { backups });
    await start(['small'], SMALL);
    await settle(old[0].cluster.leave());
    expect(losses(old[0])).toMatchObject([{ fields: { stores: ['sharded/keys'], keys: [100] } }]);
  });
});

test('enough smaller members replace larger ones', async () => {
  const { settle, start, count, old } = await filled(['a', 'b']);
  const small = await start([...'cdefg'], SMALL);
  expect(small.map(isReady)).toEqual(small.map(() => true));
  await settle(Promise.all(old.map(({ cluster }) => cluster.leave())));
  expect(await count(small[0])).toBe(100);
});

test('the shares of all sharded maps have to fit together', async () => {
  const { world, settle, mapOf, old } = await filled(['old']);
  await settle(old[0].cluster.shardedMap('other').set('k', 'x'.repeat(100_000)));
  const [small] = await world.start(['small'], { memory: { maxBytes: 120_000 } });
  mapOf(small);
  small.cluster.shardedMap('other');
  await world.runtime.runFor(3000);
  expect(isReady(small)).toBe(false);
});
