import { expect, test } from 'vitest';
import { concatBytes, sameBytes } from '../src/bytes.ts';

test('two byte strings are the same only if all their bytes are', () => {
  expect(sameBytes(Uint8Array.of(1, 2), Uint8Array.of(1, 2))).toBe(true);
  expect(sameBytes(Uint8Array.of(1, 2), Uint8Array.of(1, 3))).toBe(false);
  expect(sameBytes(Uint8Array.of(1, 2), Uint8Array.of(1, 2, 3))).toBe(false);
});

test('parts are put together in order', () => {
  const parts = [Uint8Array.of(1), Uint8Array.of(), Uint8Array.of(2, 3)];
  expect(concatBytes(parts)).toEqual(Uint8Array.of(1, 2, 3));
  expect(concatBytes([])).toEqual(Uint8Array.of());
});

test('long views are compared within their bounds', () => {
  const bytes = new Uint8Array(1000).fill(1, 999);
  expect(sameBytes(bytes.subarray(0, 500), bytes.subarray(499, 999))).toBe(true);
  expect(sameBytes(bytes.subarray(0, 500), bytes.subarray(500))).toBe(false);
});
