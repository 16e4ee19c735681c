import { expect, test } from 'vitest';
import { deletedAccordingTo, historyOf, mergeHistories } from '../../src/maps/core/history.ts';

/** In seconds. */
const history = (forgotten: number, ...spans: number[][]) =>
  historyOf({ forgotten: forgotten * 1000, spans: spans.map((span) => span.map((s) => s * 1000)) });

test.each([
  ['the witness has forgotten a time that the holder missed', history(50, [0, 90]), true],
  ['it still has the tombstones of that time', history(20, [0, 90]), false],
  ['it started after the write', history(50, [15, 90]), false],
  ['it was down during the write', history(50, [0, 5], [15, 90]), false],
  ['it was down whenever the holder was', history(50, [0, 30], [60, 90]), false],
])('a value that only one copy has counts as deleted: %s', (_what, witness, isDeleted) => {
  expect(deletedAccordingTo(witness, history(0, [0, 30]))(10_000)).toBe(isDeleted);
});

test('a holder that has run since still missed its gap, but not what it wrote afterwards', () => {
  const isDeleted = deletedAccordingTo(history(80, [0, 90]), history(0, [5, 30], [60, 90]));
  expect([1000, 10_000, 70_000].map(isDeleted)).toEqual([false, true, false]);
});

test('merged histories keep their gaps, and only their latest spans', () => {
  const merged = mergeHistories(history(1, [0, 5], [20, 30]), history(2, [3, 10]));
  expect(merged).toEqual(history(2, [0, 10], [20, 30]));
  const starts = Array.from({ length: 300 }, (_, at) => history(0, [2 * at, 2 * at + 1]));
  expect(starts.reduce(mergeHistories).spans[0]).toEqual([88_000, 89_000]);
});

test.each([undefined, { spans: [[1]], forgotten: 0 }, { spans: [], forgotten: '1' }])(
  '%o is no history',
  (data) => expect(() => historyOf(data)).toThrow(TypeError),
);
