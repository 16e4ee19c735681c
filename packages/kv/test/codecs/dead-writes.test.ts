import { seededRandom } from '@ml/runtime';
import { expect, test } from 'vitest';
import { DeadWrites, NO_DEAD_WRITES } from '../../src/codecs/dead-writes.ts';
import { Ranges } from '../../src/codecs/ranges.ts';

const unionOf = (all) =>
  all.reduce((sum, [from, to]) => sum.union(Ranges.of(from, to)), Ranges.none);

test.each([
  [200, 30, 6],
  [20_000, 2000, 4],
  [20_000, 1500, 2000],
])(
  'ranges hold exactly what was added, in any order (up to %i, %i of them)',
  (span, count, most) => {
    const random = seededRandom(most);
    for (let round = 0; round < 5; round++) {
      const added = Array.from({ length: count }, (_, at) => {
        const from = random.int(span);
        return [from, from + random.int(at % 100 === 99 ? most : 4)];
      });
      const wanted = new Uint8Array(span + most);
      for (const [from, to] of added) wanted.fill(1, from, to + 1);
      const [base, all] = [unionOf(added.slice(0, count / 2)), unionOf(added)];
      expect(wanted.findIndex((one, n) => all.has(n) !== (one === 1))).toBe(-1);
      expect(all.size).toBe(wanted.filter((one, n) => one === 1 && wanted[n - 1] !== 1).length);
      expect(unionOf(random.shuffle(added)).toGaps()).toEqual(all.toGaps());
      expect(base.union(all.notIn(base)).toGaps()).toEqual(all.toGaps());
      expect(all.union(Ranges.fromGaps(all.toGaps()))).toBe(all);
    }
  },
);

test.each([[[1]], [[1, -1]], [[1, 0.5]], [['1', 2]]])('the gaps %j are refused', (gaps) => {
  expect(() => Ranges.fromGaps(gaps)).toThrow(TypeError);
});

const rowsOf = (count) =>
  Array.from({ length: count }, (_, n) => [`${n}`.padStart(15), n, Ranges.of(1, 500)]);

test('beyond the limit the oldest writers go, and two members agree on which', () => {
  const rows = rowsOf(60_000);
  const [few, all] = [
    NO_DEAD_WRITES.with(rows.slice(0, 39_000), []),
    NO_DEAD_WRITES.with(rows, []),
  ];
  expect(few.lines()).toHaveLength(39_000);
  expect(JSON.stringify(all.toJson()).length).toBeLessThan(2 * 1024 * 1024);
  expect(all.hasNumber([rows.at(-1)[0], 7])).toBe(true);
  expect(all.union(few)).toBe(all);
  expect(few.union(DeadWrites.fromJson(all.toJson())).lines()).toHaveLength(all.lines().length);
});

test('deleted defaults push out no writer', () => {
  const dead = NO_DEAD_WRITES.with([['writer', 0, Ranges.of(1, 1)]], rowsOf(40_000));
  expect([dead.hasNumber(['writer', 1]), dead.bytes < 1.1 * 1024 * 1024]).toEqual([true, true]);
});
