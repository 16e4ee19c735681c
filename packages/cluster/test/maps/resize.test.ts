import { expect, test } from 'vitest';
import { Table } from '../../src/maps/core/table.ts';
import { MemoryBudget } from '../../src/memory/budget.ts';

/** How many items a replica loads, beside a program of 250 kB. */
function loaded(limitBytes) {
  const table = new Table({
    tombstoneTtlMs: 100,
    maxTombstoneBytes: 1e6,
    onChange: () => {},
    onDropped: () => {},
    hasRoom: (bytes, resizeBytes) => memory.hasRoomToReplicate(bytes, resizeBytes),
  });
  const used = () => ({ oldBytes: 250_000 + table.heapBytes, youngBytes: 0 });
  const memory = new MemoryBudget({}, { limitBytes, used });
  memory.add(() => table.heapBytes, false);
  const item = { map: 'm', stamp: 1, json: '1', ttlMs: 0, endsAt: Number.POSITIVE_INFINITY };
  let count = 0;
  while (table.merge({ key: `${count}`, ...item })) count += 1;
  return count;
}

test('a load stops before a hash table doubles that would not fit the heap', () => {
  expect(loaded(1_550_000)).toBe(4096);
});

test('a load goes on if the doubled table fits', () => {
  expect(loaded(1_700_000)).toBeGreaterThan(4500);
});
