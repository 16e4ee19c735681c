import { assert } from '@ml/runtime';

const utf8 = new TextEncoder();
/** Up to this length, a loop of our own is faster than `set`. */
const SHORT_BYTES = 48;
/** Short messages share buffers of this size, because to allocate a buffer takes longer than to write a message. */
const SLAB_BYTES = 16_384;
/** Messages that can be longer than this get their own buffer. */
const SHARING_BYTES = 2048;

let slab = new Uint8Array(SLAB_BYTES);
let slabUsed = 0;

/**
 * Encodes a key for {@link MsgpackWriter.key}. The first byte is the msgpack header, the others are the key in UTF-8.
 */
export function keyBytes(key: string): Uint8Array {
  const bytes = utf8.encode(key);
  assert(bytes.length < 32, 'a key of the protocol has less than 32 bytes');
  return Uint8Array.of(0xa0 | bytes.length, ...bytes);
}

/**
 * The most bytes that a name can need: a msgpack header of 5 bytes, plus 3 bytes of UTF-8 for each UTF-16 code unit.
 */
export function nameBound(name: string): number {
  return 5 + name.length * 3;
}

/** The most bytes that a byte string can need, with its header. */
export function bytesBound(bytes: Uint8Array | undefined): number {
  return 5 + (bytes === undefined ? 0 : bytes.length);
}

/**
 * Writes msgpack exactly as Go members do: byte strings have the same format as strings, and integers the shortest one.
 * Signed fields use the formats for signed integers, even if the value is positive.
 *
 * The constructor takes the most bytes that the message can need. Only `finish` checks that they were enough. Finish
 * one writer before you create the next, because they share a buffer.
 */
export class MsgpackWriter {
  private readonly bytes: Uint8Array;
  private readonly start: number;
  private readonly stop: number;
  private position: number;

  constructor(boundBytes: number) {
    if (boundBytes > SHARING_BYTES) {
      this.bytes = new Uint8Array(boundBytes);
      this.start = 0;
    } else {
      if (slabUsed + boundBytes > SLAB_BYTES) {
        slab = new Uint8Array(SLAB_BYTES);
        slabUsed = 0;
      }
      this.bytes = slab;
      this.start = slabUsed;
    }
    this.position = this.start;
    this.stop = this.start + boundBytes;
  }

  /** Returns the bytes that were written. Nothing changes them later. */
  finish(): Uint8Array {
    assert(this.position <= this.stop, 'a message is not longer than was said before');
    if (this.bytes === slab) slabUsed = this.position;
    return this.bytes.subarray(this.start, this.position);
  }

  byte(value: number): void {
    this.bytes[this.position] = value;
    this.position += 1;
  }

  /** Starts a map of up to 15 entries. */
  mapHeader(entries: number): void {
    this.byte(0x80 | entries);
  }

  /** Writes a key that {@link keyBytes} encoded. */
  key(key: Uint8Array): void {
    const { bytes, position } = this;
    const { length } = key;
    for (let i = 0; i < length; i += 1) bytes[position + i] = key[i] as number;
    this.position = position + length;
  }

  bool(value: boolean): void {
    this.byte(value ? 0xc3 : 0xc2);
  }

  /** Writes an unsigned field, from 0 to 2^32 − 1. */
  uint(value: number): void {
    assert(value >>> 0 === value, 'an unsigned field holds a 32-bit number');
    if (value < 0x80) this.byte(value);
    else if (value < 0x100) this.tagged(0xcc, value, 1);
    else if (value < 0x10000) this.tagged(0xcd, value, 2);
    else this.tagged(0xce, value, 4);
  }

  /** Writes a signed field. */
  int(value: number): void {
    assert(Number.isSafeInteger(value), 'a signed field holds a safe integer');
    if (value >= -32 && value < 0x80) this.byte(value & 255);
    else if (value >= -0x80 && value < 0) this.tagged(0xd0, value, 1);
    else if (value >= -0x8000 && value < 0x8000) this.tagged(0xd1, value, 2);
    else if (value === (value | 0)) this.tagged(0xd2, value, 4);
    else {
      this.tagged(0xd3, Math.floor(value / 2 ** 32), 4);
      this.fixed(value % 2 ** 32, 4);
    }
  }

  /** Writes a byte string, nil for undefined. */
  raw(value: Uint8Array | undefined): void {
    if (value === undefined) {
      this.byte(0xc0);
      return;
    }
    this.rawHeader(value.length);
    this.append(value);
  }

  name(value: string): void {
    const { bytes } = this;
    const { length } = value;
    const before = this.position;
    this.rawHeader(length);
    const at = this.position;
    for (let i = 0; i < length; i += 1) {
      const code = value.charCodeAt(i);
      if (code > 0x7f) {
        this.position = before;
        this.raw(utf8.encode(value));
        return;
      }
      bytes[at + i] = code;
    }
    this.position = at + length;
  }

  /** Writes bytes without a header. */
  append(value: Uint8Array): void {
    const { bytes, position } = this;
    const { length } = value;
    if (length > SHORT_BYTES) bytes.set(value, position);
    else for (let i = 0; i < length; i += 1) bytes[position + i] = value[i] as number;
    this.position = position + length;
  }

  private rawHeader(length: number): void {
    if (length < 32) this.byte(0xa0 | length);
    else if (length < 0x10000) this.tagged(0xda, length, 2);
    else this.tagged(0xdb, length, 4);
  }

  private tagged(tag: number, value: number, width: number): void {
    this.byte(tag);
    this.fixed(value, width);
  }

  private fixed(value: number, width: number): void {
    for (let shift = width * 8 - 8; shift >= 0; shift -= 8) this.byte((value >>> shift) & 255);
  }
}
