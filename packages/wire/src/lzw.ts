import { toBytes } from './bytes.ts';
import { WireError } from './errors.ts';

// LZW as in GIF: codes of 9 to 12 bits, the lowest bit first. Codes below 256 stand for single bytes.
const CLEAR = 256;
const END = 257;
const MIN_WIDTH = 9;
const MAX_WIDTH = 12;
const CODES = 1 << MAX_WIDTH;
/** When the encoder reaches this code it starts over with an empty dictionary. */
const LAST_CODE = CODES - 1;

/** The encoding of no bytes: a clear code and an end code. */
const EMPTY: Uint8Array = Uint8Array.of(0x00, 0x03, 0x02);

const SLOT_BITS = 14;
/** Short inputs get a smaller table, which fits in the processor's cache. */
const SHORT_SLOT_BITS = 12;
const SHORT_BYTES = 1 << (SHORT_SLOT_BITS - 1);
/**
 * The encoder's dictionary, a hash table. An entry is `(prefix code << 8 | byte) << 12 | code`, or 0 when it is free.
 */
const longSlots = new Int32Array(1 << SLOT_BITS);
const shortSlots = new Int32Array(1 << SHORT_SLOT_BITS);

/** The decoder's dictionary: where in the output the string of each code begins, and how long it is. */
const starts = new Uint32Array(CODES);
const lengths = new Uint16Array(CODES);

/** The first buffer for the output of a short message has 16 times its length, but at most this. */
const MAX_ROOM_BYTES = 1024 * 1024;

/** Short outputs are written here first, because their length is not known before. */
const SCRATCH_BYTES = 16_384;
const scratch = new Uint8Array(SCRATCH_BYTES);

/**
 * Compresses `bytes` to the same output as compress/lzw of Go (LSB order, 8 bits). Returns undefined if that is longer
 * than `maxBytes`.
 */
export function lzwEncode(bytes: Uint8Array): Uint8Array;
export function lzwEncode(bytes: Uint8Array, maxBytes: number): Uint8Array | undefined;
export function lzwEncode(
  input: Uint8Array,
  maxBytes: number = Number.POSITIVE_INFINITY,
): Uint8Array | undefined {
  const bytes = toBytes(input, 'lzwEncode: the input');
  const { length } = bytes;
  if (length === 0) return maxBytes < EMPTY.length ? undefined : EMPTY.slice();
  // At worst each byte takes 12 bits, with a clear code now and then.
  const worst = 8 + length + (length >>> 1) + (length >>> 10);
  const bound = Math.min(worst, maxBytes + 8);
  const out = bound <= SCRATCH_BYTES ? scratch : new Uint8Array(bound);
  const count = encodeInto(bytes, out, maxBytes);
  return count > maxBytes ? undefined : out.slice(0, count);
}

/** Returns how many bytes the output has; it stops when they are more than `maxBytes`. `out` needs 8 bytes more. */
function encodeInto(bytes: Uint8Array, out: Uint8Array, maxBytes: number): number {
  const length = bytes.length;
  const slots = length <= SHORT_BYTES ? shortSlots : longSlots;
  const slotShift = length <= SHORT_BYTES ? 32 - SHORT_SLOT_BITS : 32 - SLOT_BITS;
  const slotMask = slots.length - 1;
  slots.fill(0);
  let at = 0;
  let bits: number = CLEAR;
  let bitCount = MIN_WIDTH;
  let width = MIN_WIDTH;
  let highest = END;
  let code = bytes[0] as number;
  for (let i = 1; i < length && at <= maxBytes; i += 1) {
    const byte = bytes[i] as number;
    const key = (code << 8) | byte;
    let slot = Math.imul(key, 0x9e3779b1) >>> slotShift;
    let entry = slots[slot] as number;
    while (entry !== 0 && entry >>> 12 !== key) {
      slot = (slot + 1) & slotMask;
      entry = slots[slot] as number;
    }
    if (entry !== 0) {
      code = entry & LAST_CODE;
      continue;
    }
    bits |= code << bitCount;
    bitCount += width;
    // This byte is not part of the string. It begins the next one.
    code = byte;
    highest += 1;
    // Two bytes at a time. At most 15 bits are left, and the next code has at most 12: that fits into 32 bits.
    if (bitCount >= 16) {
      out[at] = bits;
      out[at + 1] = bits >>> 8;
      at += 2;
      bits >>>= 16;
      bitCount -= 16;
    }
    if (highest < LAST_CODE) {
      slots[slot] = (key << 12) | highest;
      if (highest === 1 << width) width += 1;
      continue;
    }
    bits |= CLEAR << bitCount;
    for (bitCount += MAX_WIDTH; bitCount >= 8; bitCount -= 8) {
      out[at++] = bits;
      bits >>>= 8;
    }
    slots.fill(0);
    width = MIN_WIDTH;
    highest = END;
  }
  if (at > maxBytes) return at;
  return at + encodeEnd({ out, at, bits, bitCount, width, highest, code });
}

/** Writes the last string and the end code. Returns how many bytes they take. */
function encodeEnd(state: {
  readonly out: Uint8Array;
  readonly at: number;
  readonly bits: number;
  readonly bitCount: number;
  readonly width: number;
  readonly highest: number;
  readonly code: number;
}): number {
  const { out, at, width, code } = state;
  const highest = state.highest + 1;
  let { bits, bitCount } = state;
  let count = 0;
  const put = (value: number, valueWidth: number): void => {
    bits |= value << bitCount;
    bitCount += valueWidth;
    for (; bitCount >= 8; bitCount -= 8) {
      out[at + count++] = bits;
      bits >>>= 8;
    }
  };
  put(code, width);
  let endWidth = highest === 1 << width ? width + 1 : width;
  if (highest === LAST_CODE) {
    put(CLEAR, MAX_WIDTH);
    endWidth = MIN_WIDTH;
  }
  put(END, endWidth);
  if (bitCount > 0) out[at + count++] = bits;
  return count;
}

/**
 * Decompresses the output of {@link lzwEncode}. Bytes after the end code are ignored. Allocates nothing for output that
 * is too long.
 * @throws {WireError} `bad_lzw` when the input is malformed or truncated, `too_large` when the output is longer than
 * `maxBytes`
 */
export function lzwDecode(input: Uint8Array, maxBytes: number): Uint8Array {
  const bytes = toBytes(input, 'lzwDecode: the input');
  if (!(maxBytes >= 0))
    throw new TypeError(`lzwDecode: maxBytes is ${maxBytes}; pass the longest output to accept`);
  // Nearly all messages fit in here. The length of others is counted before they get their memory.
  const usual = Math.max(bytes.length * 3, Math.min(bytes.length * 16, MAX_ROOM_BYTES));
  const room = Math.min(maxBytes, Math.max(usual, SCRATCH_BYTES));
  const first = room <= SCRATCH_BYTES ? scratch : new Uint8Array(room);
  const length = decodeInto(bytes, first, room);
  if (length !== undefined) {
    return first === scratch || length < room / 2
      ? first.slice(0, length)
      : first.subarray(0, length);
  }
  const counted = room === maxBytes ? undefined : decodeInto(bytes, undefined, maxBytes);
  if (counted === undefined) {
    throw new WireError('too_large', `lzw: the output has more bytes than the limit, ${maxBytes}`);
  }
  const out = new Uint8Array(counted);
  decodeInto(bytes, out, counted);
  return out;
}

/** Returns the length of the output, or undefined if it is more than `maxBytes`. Without `out` it only counts. */
function decodeInto(
  bytes: Uint8Array,
  out: Uint8Array | undefined,
  maxBytes: number,
): number | undefined {
  const end = bytes.length;
  let done = 0;
  let at = 0;
  let bits = 0;
  let bitCount = 0;
  let width = MIN_WIDTH;
  let highest = END;
  // Where the string of the last code begins in the output. Its length is 0 after a clear code.
  let lastStart = 0;
  let lastLength = 0;
  for (;;) {
    if (bitCount < width && at + 1 < end) {
      bits |= ((bytes[at] as number) | ((bytes[at + 1] as number) << 8)) << bitCount;
      at += 2;
      bitCount += 16;
    }
    while (bitCount < width) {
      if (at >= end) throw new WireError('bad_lzw', `lzw: no end code in ${end} bytes`);
      bits |= (bytes[at] as number) << bitCount;
      at += 1;
      bitCount += 8;
    }
    const code = bits & ((1 << width) - 1);
    bits >>>= width;
    bitCount -= width;
    if (code === END) return done;
    if (code === CLEAR) {
      width = MIN_WIDTH;
      highest = END;
      lastLength = 0;
      continue;
    }
    if (code > highest) {
      const before = at - (bitCount >> 3);
      throw new WireError(
        'bad_lzw',
        `lzw: unknown code ${code} before byte ${before}, the highest is ${highest}`,
      );
    }
    let start = 0;
    let length = 1;
    if (code >= CLEAR) {
      const repeats = code === highest && lastLength > 0;
      start = repeats ? lastStart : (starts[code] as number);
      length = repeats ? lastLength + 1 : (lengths[code] as number);
    }
    if (done + length > maxBytes) return undefined;
    if (out !== undefined) {
      if (code < CLEAR) {
        out[done] = code;
      } else if (length > 64) {
        // The string may end with its own first byte, which is not there yet.
        const known = Math.min(length, done - start);
        out.copyWithin(done, start, start + known);
        if (known < length) out[done + known] = out[start] as number;
      } else {
        for (let i = 0; i < length; i += 1) out[done + i] = out[start + i] as number;
      }
    }
    if (lastLength > 0) {
      // The new string is the last one and the first byte of this one, which follows it in the output.
      starts[highest] = lastStart;
      lengths[highest] = lastLength + 1;
    }
    lastStart = done;
    lastLength = length;
    done += length;
    highest += 1;
    if (highest < 1 << width) continue;
    if (width < MAX_WIDTH) {
      width += 1;
    } else {
      // The dictionary is full. There are no new strings until a clear code.
      lastLength = 0;
      highest -= 1;
    }
  }
}
