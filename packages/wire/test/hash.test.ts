import { createHash } from 'node:crypto';
import { crc32 as zlibCrc32 } from 'node:zlib';
import { seededRandom } from '@ml/runtime';
import { crc32, fnv1a } from '@ml/wire';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { continueCrc32 } from '../src/crc32.ts';

const text = (s: string): Uint8Array => new TextEncoder().encode(s);
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const nodeMd5 = (bytes: Uint8Array): string => createHash('md5').update(bytes).digest('hex');

describe.each([
  ['on Node', process.getBuiltinModule],
  ['in a browser', () => undefined],
  ['in FIPS mode', () => ({ hash: () => createHash('unsupported') })],
])('md5 %s', (_, getBuiltinModule) => {
  let md5: (bytes: Uint8Array) => Uint8Array;
  beforeAll(async () => {
    vi.resetModules();
    ({ md5 } = await import('../src/md5.ts'));
    vi.spyOn(process, 'getBuiltinModule').mockImplementation(getBuiltinModule);
  });
  afterAll(() => vi.restoreAllMocks());

  test.each([
    ['', 'd41d8cd98f00b204e9800998ecf8427e'],
    ['abc', '900150983cd24fb0d6963f7d28e17f72'],
    ['message digest', 'f96b697d7cb7938d525a2f31aaf161d0'],
    [
      '12345678901234567890123456789012345678901234567890123456789012345678901234567890',
      '57edf4a22be3c955ac49da2e2107b67a',
    ],
  ])('of %j has the value in RFC 1321', (input, digest) => {
    expect(hex(md5(text(input)))).toBe(digest);
  });

  test('is the same as in node:crypto for every length near a multiple of the block size', () => {
    const bytes = seededRandom(1).bytes(300);
    for (let length = 0; length <= 300; length++) {
      const part = bytes.subarray(0, length);
      expect(hex(md5(part))).toBe(nodeMd5(part));
    }
  });

  test('is the same as in node:crypto for any bytes, at any offset of a buffer, and for 1 MB', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 500 }), fc.nat(7), (bytes, offset) => {
        const part = bytes.subarray(Math.min(offset, bytes.length));
        expect(hex(md5(part))).toBe(nodeMd5(part));
      }),
    );
    const large = seededRandom(2).bytes(1_000_003);
    expect(hex(md5(large))).toBe(nodeMd5(large));
  });
});

describe('crc32', () => {
  test('of "123456789" has the published value', () => {
    expect(crc32(text('123456789'))).toBe(0xcbf43926);
    expect(crc32(new Uint8Array())).toBe(0);
  });

  test('is the same as in zlib for any bytes and for 1 MB', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        expect(crc32(bytes)).toBe(zlibCrc32(bytes));
      }),
    );
    const large = seededRandom(3).bytes(1_000_003);
    expect(continueCrc32(large, 0)).toBe(zlibCrc32(large));
    expect(crc32(large)).toBe(zlibCrc32(large));
  });
});

describe('fnv1a', () => {
  test.each([
    ['', 0x811c9dc5],
    ['a', 0xe40c292c],
    ['foobar', 0xbf9cf968],
  ])('of %j has the value in the test vectors of its authors', (input, hash) => {
    expect(fnv1a(text(input))).toBe(hash);
  });
});
