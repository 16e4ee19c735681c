import { expect, test } from 'vitest';
import { noFigures, worseFigures } from './figures.ts';

test.each([
  ['equal runs', 'noTask', [3, 4, 5], [3, 4, 5], false],
  ['an improvement', 'noTask', [0], [9], false],
  ['a rise within the margin', 'noTask', [0.4], [0], false],
  ['a rise within the spread', 'noTask', [6, 6, 6], [3, 4, 5], false],
  ['a rise beyond both', 'noTask', [7, 7, 7], [3, 4, 5], true],
  ['a fault of one seed', 'twoOwners', [9, 0, 0], [0, 0, 0], true],
  ['4 % more bytes', 'kB', [10_400], [10_000], false],
  ['6 % more bytes', 'kB', [10_600], [10_000], true],
  ['one lost value', 'lostValues', [1, 0, 0], [0, 0, 0], true],
])('%s (%s: %j against %j) is a regression: %s', (_, name, ours, base, isWorse) => {
  const runs = (values) => values.map((value) => ({ ...noFigures(), [name]: value }));
  expect(worseFigures(runs(ours), runs(base))).toEqual(isWorse ? [name] : []);
});
