import { inspect } from 'node:util';
import { seededRandom } from '@ml/runtime';
import { expect, test } from 'vitest';
import { type LwwItem, LwwMap } from '../../src/index.ts';

test.each([3, 20, 40, 700])(
  'a map of up to %i names behaves as a plain Map through random writes',
  (names) => {
    const random = seededRandom(names);
    const model = new Map<string, LwwItem<number>>();
    let [writer, peer] = [new LwwMap<number>(), new LwwMap<number>()];
    for (let now = 1; now <= 200; now++) {
      const [before, snapshot] = [writer, JSON.stringify(writer.entries())];
      const deletesPercent = now % 100 < 50 ? 10 : 95;
      const touched = new Set(
        Array.from({ length: 1 + random.int(names >> 2 || 1) }, () => `n${random.int(names)}`),
      );
      let next = writer.removeTombstones(undefined).value;
      for (const name of touched) {
        if (random.int(100) >= deletesPercent) {
          next = next.set(name, now, now);
          model.set(name, { type: 'value', value: now, updatedUnixMs: now });
        } else if (next.get(name) !== undefined) {
          next = next.delete(name);
          model.set(name, { type: 'tombstone', updatedUnixMs: now });
        } else touched.delete(name);
      }
      if (now % 7 === 0) next = new LwwMap(next.items);
      const { value, change = new LwwMap<number>() } = writer.merge(next, {
        localCas: true,
        nowUnixMs: now,
      });
      expect(new Set(change.mergeContent())).toEqual(touched);
      writer = value.removeTombstones(now - 9).value;
      peer = peer
        .merge(change, { localCas: false, nowUnixMs: now })
        .value.removeTombstones(now - 9).value;
      for (const [name, item] of model)
        if (item.type === 'tombstone' && item.updatedUnixMs < now - 9) model.delete(name);
      for (const map of [writer, peer])
        expect(JSON.stringify([...map.items])).toBe(JSON.stringify([...model]));
      expect(JSON.stringify(before.entries())).toBe(snapshot);
    }
  },
);

test('a map shows its items to comparisons and to console.log', () => {
  const mapOf = (value: string) => new LwwMap().set('a', value, 1);
  expect(mapOf('x')).toEqual(mapOf('x'));
  expect(mapOf('x')).not.toEqual(mapOf('y'));
  expect(inspect(mapOf('shown'))).toContain('shown');
});

test('a numeric name counts as its string, as on other members', () => {
  const map = new LwwMap().set(42, 'x', 1);
  expect([map.get('42'), map.get(42), map.delete(42).entries()]).toEqual(['x', 'x', []]);
});
