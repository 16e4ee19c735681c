import { expect, test, vi } from 'vitest';
import { EMPTY_TABLE } from '../../src/codecs/item-table.ts';
import { ItemTrie } from '../../src/codecs/item-trie.ts';
import { portOf } from '../../src/internal.ts';
import { MAX_TOMBSTONE_BYTES } from '../../src/values/limits.ts';
import { TombstoneHorizon } from '../../src/values/tombstone-horizon.ts';
import { ValuesMap } from '../../src/values/values-map.ts';
import { TestCluster } from '../support/cluster.ts';

test('a batch of deletes counts each value once, and applies the others if one is refused', async () => {
  const cluster = new TestCluster();
  const [{ kv }, peer] = await cluster.startMany(2);
  const { plain } = portOf(kv).values;
  for (const key of ['a', 'b', 'c', 'd']) await kv.values().set(key, 1);
  await kv.counter('visits').add(1);
  await cluster.runtime.runFor(1000);
  const deleted = plain.deleteAll(['a', 'a', 'absent', '', 'b'], { waitForReplicas: true });
  expect(await cluster.settle(deleted)).toBe(2);
  expect((await peer.kv.values().list()).map(({ key }) => key)).toEqual(['c', 'd']);
  await expect(plain.deleteAll(['visits', 'c'], {})).rejects.toThrow('but a counter');
  expect(await kv.values().list()).toEqual([{ key: 'd', value: 1 }]);
});

test('a mass delete sorts each tombstone only a few times', () => {
  using sort = vi.spyOn(ItemTrie.prototype, 'sortedTimes');
  const horizon = new TombstoneHorizon();
  let table = EMPTY_TABLE;
  for (let at = 0; at < 100; at++) {
    const tombstone = { type: 'tombstone', updatedUnixMs: at };
    table = table.with(Array.from({ length: 1000 }, (_, n) => [`${at}/${n}`, tombstone]));
    expect(horizon.of(new ValuesMap(table), at)).toBeLessThanOrEqual(at - 9);
  }
  const sorted = sort.mock.results.reduce((sum, { value }) => sum + value.length, 0);
  expect(sorted).toBeLessThan(15 * table.size);
});

test('a batch of deletes stops at the limit of tombstones, as single deletes do', async () => {
  const [{ kv }] = await new TestCluster().startMany(1);
  const keys = Array.from({ length: 31_000 }, (_, n) => `${n}`.padEnd(250, '.'));
  const { plain } = portOf(kv).values;
  await expect(plain.deleteAll(keys, {})).rejects.toHaveProperty('limit', 'plain_deletes');
  expect(plain.index.tombstoneBytes).toBeGreaterThan(MAX_TOMBSTONE_BYTES);
  expect(plain.index.tombstoneBytes).toBeLessThan(MAX_TOMBSTONE_BYTES + 300);
});
