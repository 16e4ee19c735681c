import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { compareUtf8, decodeUtf8, encodeUtf8, isAscii } from '../src/utf8.ts';

const text = fc.string({ unit: 'binary' });

describe('text', () => {
  test('is encoded to the same bytes as by Node.js', async () => {
    await fc.assert(
      fc.property(text, (value) => {
        expect(Buffer.from(encodeUtf8(value))).toEqual(Buffer.from(value));
      }),
    );
  });

  test('keeps any bytes when they are decoded and encoded again', async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        expect(encodeUtf8(decodeUtf8(bytes))).toEqual(bytes);
      }),
    );
  });

  test('is ordered by its UTF-8 bytes', async () => {
    await fc.assert(
      fc.property(text, text, (a, b) => {
        const expected = Buffer.compare(Buffer.from(a), Buffer.from(b));
        expect(Math.sign(compareUtf8(a, b))).toBe(expected);
      }),
    );
  });

  test('can be compared with bytes if it is ASCII', async () => {
    await fc.assert(
      fc.property(text, text, (value, other) => {
        const bytes = Uint8Array.of(1, ...Buffer.from(value), 2);
        const isPlain = !/[^\0-\x7f]/.test(value);
        expect(isAscii(bytes, 1, bytes.length - 1, value)).toBe(isPlain);
        expect(isAscii(bytes, 1, bytes.length - 1, other)).toBe(isPlain && other === value);
      }),
    );
  });

  test('of invalid bytes is shown with replacement characters', () => {
    expect(decodeUtf8(Uint8Array.from([0x61, 0xff, 0x62])).toWellFormed()).toBe('a\ufffdb');
  });
});
