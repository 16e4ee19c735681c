import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { EMPTY_TABLE } from '../../src/codecs/item-table.ts';
import { ItemTotals } from '../../src/codecs/item-totals.ts';
import { JsonItem } from '../../src/codecs/lww-item.ts';
import { valuesTable } from '../../src/values/codec.ts';

const names = fc.nat(400).map((n) => `key "${n}"`);
const items = fc.oneof(
  fc.constant(undefined),
  fc.nat().map((updatedUnixMs) => ({ type: 'tombstone', updatedUnixMs })),
  fc.tuple(fc.json(), fc.nat()).map(([json, at]) => new JsonItem(json, at)),
);
const batches = fc.array(fc.array(fc.tuple(names, items), { maxLength: 150, size: 'max' }));

test('the totals that edits derive are those of all items', async () => {
  await fc.assert(
    fc.property(batches, (all) => {
      let table = EMPTY_TABLE;
      for (const [at, batch] of all.entries()) {
        table = table.with(new Map(batch));
        if (at % 3 === 1) table = table.only(table.cells().map(({ name }) => name));
        for (const trie of [table.values, table.tombstones]) {
          const counted = new ItemTotals(valuesTable);
          for (const { name, item } of trie.cells()) counted.addItem(name, item);
          expect(trie.totals(valuesTable)).toEqual(counted);
        }
      }
    }),
  );
});

test('after an edit, the totals read only the edited item', () => {
  const measure = { ...valuesTable, fieldsOf: vi.fn(valuesTable.fieldsOf) };
  const all = Array.from({ length: 5000 }, (_, n) => [`k${n}`, new JsonItem('1', n)]);
  const table = EMPTY_TABLE.with(all);
  const before = table.values.totals(measure).contentBytes;
  measure.fieldsOf.mockClear();
  const { values } = table.with([['k7', new JsonItem('100', 9000)]]);
  expect(values.totals(measure).contentBytes).toBe(before + 2);
  expect(measure.fieldsOf.mock.calls.length).toBeLessThan(20);
});

test('a selection has each named item once, and can be edited', () => {
  const all = Array.from({ length: 100 }, (_, n) => [`k${n}`, new JsonItem('1', n)]);
  const part = EMPTY_TABLE.with(all).only([
    'k1',
    'absent',
    ...all.map(([name]) => name).slice(50),
    'k1',
  ]);
  expect(part.size).toBe(51);
  const edited = part.with([['k1', undefined]]);
  expect(part.cells(edited).map(({ name }) => name)).toEqual(['k1']);
  for (const [name, item] of all.slice(50)) expect(edited.get(name)).toBe(item);
});
