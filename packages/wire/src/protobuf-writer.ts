import { toBytes } from './bytes.ts';
import { LENGTH_DELIMITED, VARINT } from './protobuf.ts';
import { utf8Length, writeUtf8 } from './utf8.ts';

const TWO_32 = 2 ** 32;
/** V8 keeps typed arrays up to this size on its heap, where they are cheap. */
const FIRST_BYTES = 64;
/** A tag and a 64-bit varint. */
const MAX_HEADER_BYTES = 15;
const MAX_UINT32_BYTES = 5;
/** Room that is kept for a length that is not known yet. Most entries of a ring need that much. */
const LIKELY_LENGTH_BYTES = 2;

/**
 * Writes one protobuf message. Fields must be written in ascending order to get the same bytes as other implementations. As
 * in proto3, a field that is 0, false or empty is left out, unless `always` is set: the key and the value of a map entry are
 * always written.
 */
export class ProtobufWriter {
  #bytes: Uint8Array;
  #view: DataView | undefined;
  #at = 0;

  /** @param memory the buffer to write to while the message fits; a longer one allocates. */
  constructor(memory?: Uint8Array) {
    this.#bytes = memory ?? new Uint8Array(FIRST_BYTES);
  }

  /** An int32, int64 or enum. Values outside the range of int64 are clamped. */
  int64(field: number, value: number, always = false): this {
    if (value === 0 && !always) return this;
    if (value >= 2 ** 63) return this.#varint64(field, 0xffffffff, 0x7fffffff);
    const whole = Math.max(Math.trunc(value), -(2 ** 63));
    return this.#varint64(field, whole >>> 0, Math.floor(whole / TWO_32) >>> 0);
  }

  uint64(field: number, given: bigint, always = false): this {
    const value = BigInt(given);
    if (value === 0n && !always) return this;
    const low = Number(BigInt.asUintN(32, value));
    return this.#varint64(field, low, Number(BigInt.asUintN(32, value >> 32n)));
  }

  bool(field: number, value: boolean): this {
    return value ? this.#varint64(field, 1, 0) : this;
  }

  text(field: number, value: string, always = false): this {
    if (value === '' && !always) return this;
    this.#header(field, utf8Length(value));
    this.#at = writeUtf8(value, this.#bytes, this.#at);
    return this;
  }

  bytes(field: number, given: Uint8Array, always = false): this {
    const value = toBytes(given, 'ProtobufWriter: the value of bytes()');
    if (value.length === 0 && !always) return this;
    this.#header(field, value.length);
    return this.raw(value);
  }

  /** A `repeated uint32`, packed into one field. */
  uint32s(field: number, values: Uint32Array): this {
    if (values.length === 0) return this;
    const start = this.#begin(field);
    this.#reserve(values.length * MAX_UINT32_BYTES);
    const bytes = this.#bytes;
    this.#view ??= new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const view = this.#view;
    let at = this.#at;
    for (let i = 0, { length } = values; i < length; i++) {
      const value = (values[i] as number) | 0;
      if (value >>> 28 === 0) {
        at = writeVarint(bytes, at, value);
        continue;
      }
      // Nearly all tokens have five bytes. The first four are written at once.
      const pairs = (value & 0x3fff) | ((value << 2) & 0x3fff0000);
      view.setInt32(at, (pairs & 0x7f007f) | ((pairs << 1) & 0x7f007f00) | 0x80808080, true);
      bytes[at + 4] = value >>> 28;
      at += MAX_UINT32_BYTES;
    }
    this.#at = at;
    return this.#end(start);
  }

  /** A message inside this one: `write` writes its fields to this writer. It is written even when it is empty. */
  message(field: number, write: () => void): this {
    const start = this.#begin(field);
    write();
    return this.#end(start);
  }

  /** Whole fields as `ProtobufReader.raw` returned them. */
  raw(given: Uint8Array): this {
    const fields = toBytes(given, 'ProtobufWriter: the value of raw()');
    if (fields.length === 0) return this;
    this.#reserve(fields.length);
    this.#bytes.set(fields, this.#at);
    this.#at += fields.length;
    return this;
  }

  /** The message so far: a view of the memory that is written to. */
  finish(): Uint8Array {
    return this.#bytes.subarray(0, this.#at);
  }

  #varint64(field: number, lower: number, upper: number): this {
    this.#tag(field, VARINT, 0);
    let [low, high] = [lower, upper];
    for (; high !== 0; high >>>= 7) {
      this.#bytes[this.#at++] = low | 0x80;
      low = (low >>> 7) | (high << 25);
    }
    this.#at = writeVarint(this.#bytes, this.#at, low);
    return this;
  }

  /** Writes the tag and the length of a value, and makes room for the value. */
  #header(field: number, length: number): void {
    this.#tag(field, LENGTH_DELIMITED, length);
    this.#at = writeVarint(this.#bytes, this.#at, length);
  }

  /** Begins a value whose length {@link #end} fills in. Returns where the value starts. */
  #begin(field: number): number {
    this.#tag(field, LENGTH_DELIMITED, 0);
    this.#at += LIKELY_LENGTH_BYTES;
    return this.#at;
  }

  #end(start: number): this {
    const length = this.#at - start;
    const shift = Math.ceil((32 - Math.clz32(length | 1)) / 7) - LIKELY_LENGTH_BYTES;
    if (shift !== 0) {
      this.#reserve(shift);
      this.#bytes.copyWithin(start + shift, start, this.#at);
      this.#at += shift;
    }
    writeVarint(this.#bytes, start - LIKELY_LENGTH_BYTES, length);
    return this;
  }

  /** Also makes room for a varint and `more` bytes. */
  #tag(field: number, wireType: number, more: number): void {
    this.#reserve(MAX_HEADER_BYTES + more);
    this.#at = writeVarint(this.#bytes, this.#at, (field << 3) | wireType);
  }

  #reserve(count: number): void {
    const needed = this.#at + count;
    if (needed <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(needed + FIRST_BYTES, 2 * this.#bytes.length));
    larger.set(this.#bytes);
    this.#bytes = larger;
    this.#view = undefined;
  }
}

/** Writes the 32 bits of `value`, and returns where they end. */
function writeVarint(bytes: Uint8Array, start: number, value: number): number {
  let at = start;
  let rest = value >>> 0;
  for (; rest > 0x7f; rest >>>= 7) bytes[at++] = rest | 0x80;
  bytes[at] = rest;
  return at + 1;
}
