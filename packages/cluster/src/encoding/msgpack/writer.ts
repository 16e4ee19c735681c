import { Buffer } from 'node:buffer';
import { writeText } from './text.ts';

const FIRST_BYTES = 4096;
/** Up to this length, a loop copies ASCII faster than a native call. */
const MAX_FIXSTR_BYTES = 31;
const TIMESTAMP_TYPE = 0xff;
const WORD = 2 ** 32;

/** Writes MessagePack values, each in its shortest form, into a buffer that grows. */
export class Writer {
  #memory = new ArrayBuffer(FIRST_BYTES);
  #bytes: Buffer = Buffer.from(this.#memory);
  #at = 0;

  get length(): number {
    return this.#at;
  }

  /** Copies what was written, and starts again. */
  moveTo(target: Uint8Array, start: number): void {
    target.set(new Uint8Array(this.#memory, 0, this.#at), start);
    this.#at = 0;
  }

  nil(): void {
    this.#tagged(0xc0, 0, 0);
  }

  boolean(value: boolean): void {
    this.#tagged(value ? 0xc3 : 0xc2, 0, 0);
  }

  /** An integer beyond 32 bits is written as a float, which is as short and as exact. */
  number(value: number): void {
    if (value >>> 0 === value) {
      if (value < 0x80) this.#tagged(value, 0, 0);
      else this.#sized(0xcc, value);
    } else if ((value | 0) !== value) {
      this.#tagged(0xcb, 0, 0);
      this.#reserve(8);
      this.#at = this.#bytes.writeDoubleBE(value, this.#at);
    } else if (value >= -0x20) this.#tagged(value, 0, 0);
    else if (value >= -0x80) this.#tagged(0xd0, value, 1);
    else if (value >= -0x8000) this.#tagged(0xd1, value, 2);
    else this.#tagged(0xd2, value, 4);
  }

  string(text: string): void {
    if (text.length <= MAX_FIXSTR_BYTES && this.#ascii(text)) return;
    const length = textBytes(text);
    if (length <= MAX_FIXSTR_BYTES) this.#tagged(0xa0 | length, 0, 0);
    else this.#sized(0xd9, length);
    this.#reserve(length);
    writeText(text, this.#bytes, this.#at);
    this.#at += length;
  }

  binary({ buffer, byteOffset, byteLength }: ArrayBufferView): void {
    this.#sized(0xc4, byteLength);
    this.#reserve(byteLength);
    this.#bytes.set(new Uint8Array(buffer, byteOffset, byteLength), this.#at);
    this.#at += byteLength;
  }

  timestamp(unixMs: number): void {
    const seconds = Math.floor(unixMs / 1000);
    const nanoseconds = (unixMs - seconds * 1000) * 1e6;
    const high = Math.floor(seconds / WORD);
    if (high === 0 && nanoseconds === 0) this.#tagged(0xd6, TIMESTAMP_TYPE, 1);
    else if (high >= 0 && high < 4) {
      this.#tagged(0xd7, TIMESTAMP_TYPE, 1);
      this.#integer(nanoseconds * 4 + high, 4);
    } else {
      this.#tagged(0xc7, (12 << 8) | TIMESTAMP_TYPE, 2);
      this.#integer(nanoseconds, 4);
      this.#integer(high, 4);
    }
    this.#integer(seconds, 4);
  }

  /** Writes the header of an array. The caller then writes its items. */
  array(length: number): void {
    this.#collection(0x90, 0xdc, length);
  }

  /** Writes the header of a map. The caller then writes each key and its value. */
  map(size: number): void {
    this.#collection(0x80, 0xde, size);
  }

  #ascii(text: string): boolean {
    this.#reserve(1 + text.length);
    const bytes = this.#bytes;
    const start = this.#at + 1;
    for (let at = 0; at < text.length; at += 1) {
      const unit = text.charCodeAt(at);
      if (unit >= 0x80) return false;
      bytes[start + at] = unit;
    }
    bytes[this.#at] = 0xa0 | text.length;
    this.#at = start + text.length;
    return true;
  }

  #collection(fixTag: number, tag16: number, size: number): void {
    if (size < 16) this.#tagged(fixTag | size, 0, 0);
    else if (size < 0x1_0000) this.#tagged(tag16, size, 2);
    else this.#tagged(tag16 + 1, size, 4);
  }

  /** Writes a size with the shortest tag. The tags for 16 and 32 bits are `tag8 + 1` and `tag8 + 2`. */
  #sized(tag8: number, size: number): void {
    if (size < 0x100) this.#tagged(tag8, size, 1);
    else if (size < 0x1_0000) this.#tagged(tag8 + 1, size, 2);
    else this.#tagged(tag8 + 2, size, 4);
  }

  #tagged(tag: number, value: number, width: number): void {
    this.#reserve(1);
    this.#bytes[this.#at] = tag;
    this.#at += 1;
    if (width > 0) this.#integer(value, width);
  }

  /** The lowest `width` bytes, big-endian. */
  #integer(value: number, width: number): void {
    this.#reserve(width);
    for (let shift = 8 * (width - 1); shift >= 0; shift -= 8) {
      this.#bytes[this.#at] = value >> shift;
      this.#at += 1;
    }
  }

  #reserve(length: number): void {
    if (this.#at + length <= this.#bytes.length) return;
    this.#memory = new ArrayBuffer(Math.max(this.#at + length, 2 * this.#bytes.length));
    const bytes = Buffer.from(this.#memory);
    this.#bytes.copy(bytes, 0, 0, this.#at);
    this.#bytes = bytes;
  }
}

/** The size of a string as it is written, without its header. */
export function textBytes(text: string): number {
  return Buffer.byteLength(text);
}
