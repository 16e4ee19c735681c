import { decode, encode } from '@msgpack/msgpack';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeValue, encodeValue } from '../src/encoding/payload.ts';

const ours = (value) => encodeValue(value, new Uint8Array(0));
/** How members of earlier releases write. */
const theirs = (value) => encode(value, { ignoreUndefined: true });
const OPTIONS = { numRuns: 500 };

const around = (...limits) => limits.flatMap((limit) => [limit - 1, limit, limit + 1]);
const text = fc.string({ unit: 'binary', size: 'medium' }).filter((each) => each[0] !== '\uFEFF');
const { value: values } = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: 'small' },
    fc.constantFrom(null, true, false),
    fc.oneof(fc.integer(), fc.maxSafeInteger(), fc.double()).map((number) => number + 0),
    fc.oneof(text, fc.string()),
    fc.date({ noInvalidDate: true }),
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
    fc.array(tie('value')),
    fc
      .array(fc.tuple(fc.oneof(text, fc.string()), tie('value')))
      .map((fields) => Object.fromEntries(fields.filter(([key]) => key !== '__proto__'))),
  ),
}));

function expectSameAsLibrary(value) {
  const bytes = ours(value);
  expect(decode(Buffer.from(bytes))).toEqual(value);
  expect(decodeValue(theirs(value))).toEqual(value);
  expect(decodeValue(bytes)).toEqual(value);
  expect(bytes.length).toBe(theirs(value).length);
}

test('reads what @msgpack/msgpack writes, and writes what it reads in as many bytes', async () => {
  await fc.assert(fc.property(values, expectSameAsLibrary), OPTIONS);
});

test('changes its form at the same sizes as the library', () => {
  const sizes = around(1, 16, 32, 64, 256, 65_536);
  const numbers = around(32, 128, 256, 2 ** 15, 2 ** 16, 2 ** 31, 2 ** 32, 2 ** 53);
  const seconds = around(0, 2 ** 32, 2 ** 34, -(2 ** 32));
  for (const number of numbers) expectSameAsLibrary([number, -number]);
  for (const at of seconds) expectSameAsLibrary([new Date(at * 1000), new Date(at * 1000 + 999)]);
  for (const length of sizes) {
    const keys = Array.from({ length }, (_, at) => String(at));
    const value = [
      'x'.repeat(length),
      'é'.repeat(length),
      keys,
      Object.fromEntries(keys.map((key) => [key, 1])),
      Buffer.alloc(length, 7),
    ];
    expect(Buffer.from(ours(value)).equals(theirs(value))).toBe(true);
    expect(JSON.stringify(decodeValue(ours(value))) === JSON.stringify(value)).toBe(true);
  }
  expect(decodeValue(encode(1.5, { forceFloat32: true }))).toBe(1.5);
});

test('any string arrives whole, with lone surrogates and a byte order mark', async () => {
  const unit = fc.constantFrom(
    'a',
    'é',
    '\uD83D',
    '\uDE00',
    '\uDFFF',
    '\uD7FF',
    '\uFFFD',
    '\uFEFF',
  );
  const whole = (each) => {
    expect(decodeValue(ours(each))).toBe(each);
    // The library keeps them in short strings only.
    if (each.length <= 50) expect(ours(each)).toEqual(theirs(each));
  };
  await fc.assert(fc.property(fc.string({ unit, maxLength: 300, size: 'max' }), whole), OPTIONS);
});

test('a recent string is not mistaken for one with the same end', () => {
  const similar = ['a-long-suffix', 'b-long-suffix', 'Ã©-long-suffix', 'é-long-suffix'];
  expect(decodeValue(ours([...similar, ...similar]))).toEqual([...similar, ...similar]);
});

test('a getter can encode another value meanwhile', () => {
  const inner = {
    get size() {
      return ours('another value').length;
    },
  };
  expect(decodeValue(ours(['before', inner, 'after']))).toEqual(['before', { size: 14 }, 'after']);
});

test('bytes do not share memory with their frame', () => {
  const frame = ours([Buffer.from('abc')]);
  const [bytes] = decodeValue(frame);
  frame.fill(0);
  expect(bytes).toEqual(Buffer.from('abc'));
});

test.each([
  ['bytes after the value', [1, 2], '1 bytes follow'],
  ['the unused tag', [0xc1], '0xc1'],
  ['another extension', [0xd6, 1, 0, 0, 0, 0], 'not a timestamp'],
  ['a short timestamp', [0xd4, 0xff, 0], 'not a timestamp'],
  ['the key __proto__', [0x81, ...theirs('__proto__'), 0x80], 'not allowed'],
  ['an array as a key', [0x81, 0x90, 1], 'not allowed'],
  ['endless nesting', new Array(100_000).fill(0x91), 'levels are nested'],
  ['a string of 4 GiB', [0xdb, 0xff, 0xff, 0xff, 0xff], 'truncated'],
])('refuses %s', (_what, bytes, reason) => {
  expect(() => decodeValue(Uint8Array.from(bytes))).toThrow(reason);
});
