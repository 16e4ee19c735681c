import { seededRandom } from '@ml/runtime';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Batch, decodeBatch } from '../../src/maps/core/batch.ts';
import { hashOfKey, hashOfVersion, type Item } from '../../src/maps/core/item.ts';
import { Table } from '../../src/maps/core/table.ts';

const anyItem = fc
  .record({
    map: fc.constantFrom('a', 'ab'),
    key: fc.constantFrom('', 'b', 'c', 'd', 'e', 'f'),
    stamp: fc.nat(3),
    json: fc.constantFrom(undefined, '1', '"é"'),
    ttlMs: fc.nat(40),
  })
  .map((item): Item => {
    if (item.json === undefined) return { ...item, ttlMs: 0, endsAt: 100 };
    return { ...item, endsAt: item.ttlMs || Number.POSITIVE_INFINITY };
  });

function tableOf(items: readonly Item[]): Table {
  const ignore = () => {};
  const table = new Table({
    tombstoneTtlMs: 100,
    maxTombstoneBytes: 1e6,
    onChange: ignore,
    onDropped: ignore,
  });
  for (const item of items) table.merge(item);
  return table;
}

function contentsOf(table: Table): string[] {
  const entries = ['a', 'ab'].flatMap((map) => [...table.entriesOf(map)]);
  return entries
    .map(({ map, key, stamp, json, ttlMs }) => [map, key, stamp, json, ttlMs].join())
    .sort();
}

test('items merge to the same table in any order, and the roots differ exactly when the tables do', async () => {
  const property = fc.property(fc.array(anyItem), anyItem, fc.nat(), (items, extra, seed) => {
    const one = tableOf(items);
    const other = tableOf(seededRandom(seed).shuffle([...items, ...items]));
    expect(contentsOf(other)).toEqual(contentsOf(one));
    expect(other.tree.root).toBe(one.tree.root);
    const isChanged = other.merge(extra) !== undefined;
    expect(other.tree.root !== one.tree.root).toBe(isChanged);
  });
  await fc.assert(property);
});

test('a sweep expires exactly what is due, and in the end leaves no trace of it', async () => {
  const property = fc.property(fc.array(anyItem, { size: 'medium' }), fc.nat(40), (items, now) => {
    const table = tableOf(items);
    const values = ['a', 'ab'].flatMap((map) =>
      Array.from(table.entriesOf(map), (entry) => ({ ...entry })),
    );
    const alive = (at: number) => values.filter(({ json, endsAt }) => json && endsAt > at);
    table.sweep(now);
    expect(table.sizeOf('a').items + table.sizeOf('ab').items).toBe(alive(now).length);
    table.sweep(1000);
    expect(table.tombstones).toBe(0);
    expect(table.tree.branches()).toEqual(tableOf(alive(1000)).tree.branches());
  });
  await fc.assert(property);
});

test('the wire format is fixed, because members of different versions compare it', () => {
  const item = { map: 'm', key: 'k', stamp: 7, json: '{"a":1}', ttlMs: 50, endsAt: 130 };
  const table = tableOf([item, { ...item, key: 'gone', json: undefined, ttlMs: 0 }]);
  const batch = new Batch();
  for (const entry of table.entriesOf('m')) batch.add(entry);
  expect(batch.encode(100)).toEqual(['[["m","k",7,50,30],["m","gone",7,0,30]]', ['{"a":1}', '']]);
  expect(decodeBatch(batch.encode(100), 5000)[0]).toEqual({ ...item, endsAt: 5030 });
  expect(hashOfVersion(item, hashOfKey(item))).toMatchInlineSnapshot(`2047152610697625`);
});

test.each([
  [undefined],
  [['[', []]],
  [['[["m","k",1,0,0]]', []]],
  [['[["m","k",1,0,0]]', ['{']]],
  [['[["m","k","1",0,0]]', ['1']]],
  [['[["m",5,1,0,0]]', ['1']]],
])('the damaged batch %j is refused', (data) => {
  expect(() => decodeBatch(data, 0)).toThrow();
});
