import { assert } from '@ml/runtime';
import { sameBytes } from '../src/bytes.ts';
import { snappyDecode, snappyEncode, WireError } from '../src/index.ts';
import { lzwDecode, lzwEncode } from '../src/lzw.ts';

const MAX_BYTES = 1 << 20;

/** Any bytes decode to a limited number of bytes, or are a WireError. Any bytes survive being encoded and decoded. */
function fuzzer(
  decode: (bytes: Uint8Array) => Uint8Array,
  encode: (bytes: Uint8Array) => Uint8Array,
): (bytes: Uint8Array) => void {
  return (bytes) => {
    assert(sameBytes(decode(encode(bytes)), bytes), 'what was encoded is decoded without change');
    try {
      assert(decode(bytes).length <= MAX_BYTES, 'the decoded bytes are limited');
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
    }
  };
}

export const fuzzSnappy: (bytes: Uint8Array) => void = fuzzer(
  (bytes) => snappyDecode(bytes, { maxBytes: MAX_BYTES }),
  snappyEncode,
);

export const fuzzLzw: (bytes: Uint8Array) => void = fuzzer(
  (bytes) => lzwDecode(bytes, MAX_BYTES),
  (bytes) => lzwEncode(bytes),
);

const text = new TextEncoder().encode('ingester-1 ingester-2 ingester-1 ingester-2 '.repeat(8));

export const compressedSeeds: readonly Uint8Array[] = [
  snappyEncode(text),
  snappyEncode(text.subarray(0, 10)),
  lzwEncode(text),
  lzwEncode(text.subarray(0, 10)),
];
