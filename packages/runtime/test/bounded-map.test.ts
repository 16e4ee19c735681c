import { expect, test } from 'vitest';
import { BoundedMap } from '../src/bounded-map.ts';

test('a full map evicts the key that was set longest ago, even if it was read since', () => {
  const map = new BoundedMap(2).set('a', 1).set('b', 2).set('a', 3);
  expect(map.get('b')).toBe(2);
  expect(Object.fromEntries(map.set('c', 4))).toEqual({ a: 3, c: 4 });
});
