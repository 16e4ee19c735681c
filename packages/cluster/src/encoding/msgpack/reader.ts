import { Buffer } from 'node:buffer';
import { readText } from './text.ts';

/** The deepest nesting that is read. It is far more than any sender writes, and too little to overflow the stack. */
const MAX_DEPTH = 1024;
const TIMESTAMP_TYPE = 0xff;
const WORD = 2 ** 32;
const MAX_KEPT_BYTES = 256 * 1024;

let last: { readonly memory: ArrayBufferLike; readonly view: Buffer } | undefined;

/**
 * Reads one MessagePack value. The result shares no memory with the bytes, and nothing is allocated for a size that they
 * merely announce.
 * @throws {RangeError} @throws {TypeError} when the bytes are something else
 */
export function readValue({ buffer, byteOffset, length }: Uint8Array): unknown {
  const end = byteOffset + length;
  const reader = new Reader(viewOf(buffer), byteOffset, end);
  const value = reader.value(0);
  if (reader.at < end) throw new RangeError(`${end - reader.at} bytes follow the value`);
  return value;
}

/**
 * Reuses the last `Buffer`. Many small frames arrive in one chunk, and a new view for each would add a tenth to its
 * decoding time.
 */
function viewOf(memory: ArrayBufferLike): Buffer {
  if (last?.memory === memory) return last.view;
  const view = Buffer.from(memory);
  if (view.length <= MAX_KEPT_BYTES) last = { memory, view };
  return view;
}

class Reader {
  at: number;
  readonly #bytes: Buffer;
  readonly #end: number;

  constructor(bytes: Buffer, start: number, end: number) {
    this.at = start;
    this.#bytes = bytes;
    this.#end = end;
  }

  value(depth: number): unknown {
    const tag = this.#bytes[this.#skip(1)] as number;
    if (tag < 0x80) return tag;
    if (tag < 0x90) return this.#map(tag & 0x0f, depth);
    if (tag < 0xa0) return this.#array(tag & 0x0f, depth);
    if (tag < 0xc0) return this.#string(tag & 0x1f);
    if (tag >= 0xe0) return tag - 0x100;
    if (tag >= 0xde) return this.#map(this.#unsigned(2 << (tag - 0xde)), depth);
    if (tag >= 0xdc) return this.#array(this.#unsigned(2 << (tag - 0xdc)), depth);
    if (tag >= 0xd9) return this.#string(this.#unsigned(1 << (tag - 0xd9)));
    if (tag >= 0xd4) return this.#extension(1 << (tag - 0xd4));
    return tag >= 0xca ? this.#number(tag) : this.#other(tag);
  }

  #number(tag: number): number {
    if (tag >= 0xd0) return this.#signed(1 << (tag - 0xd0));
    if (tag >= 0xcc) return this.#unsigned(1 << (tag - 0xcc));
    const bytes = this.#bytes;
    return tag === 0xcb ? bytes.readDoubleBE(this.#skip(8)) : bytes.readFloatBE(this.#skip(4));
  }

  #other(tag: number): unknown {
    if (tag >= 0xc7) return this.#extension(this.#unsigned(1 << (tag - 0xc7)));
    if (tag >= 0xc4) {
      const start = this.#skip(this.#unsigned(1 << (tag - 0xc4)));
      return Buffer.from(this.#bytes.subarray(start, this.at));
    }
    if (tag === 0xc1) throw new TypeError('no value begins with 0xc1');
    return tag === 0xc0 ? null : tag === 0xc3;
  }

  #string(length: number): string {
    const start = this.#skip(length);
    return readText(this.#bytes, start, this.at);
  }

  #array(length: number, depth: number): unknown[] {
    checkDepth(depth);
    // An array that grows from nothing reserves 17 slots.
    const items: unknown[] = new Array(Math.min(length, 16));
    for (let at = 0; at < length; at += 1) items[at] = this.value(depth + 1);
    return items;
  }

  #map(size: number, depth: number): Record<string, unknown> {
    checkDepth(depth);
    const fields: Record<string, unknown> = {};
    for (let count = 0; count < size; count += 1) {
      const key = this.value(depth + 1);
      // Setting `__proto__` would change the prototype of the object.
      if ((typeof key !== 'string' && typeof key !== 'number') || key === '__proto__')
        throw new TypeError('a map has a key that is not allowed');
      fields[key] = this.value(depth + 1);
    }
    return fields;
  }

  #extension(length: number): Date {
    const isTimestamp = this.#unsigned(1) === TIMESTAMP_TYPE;
    if (!isTimestamp || ![4, 8, 12].includes(length))
      throw new TypeError('an extension is not a timestamp');
    const first = this.#unsigned(4);
    if (length === 4) return new Date(first * 1000);
    if (length === 12) return new Date(this.#signed(8) * 1000 + first / 1e6);
    return new Date(((first & 3) * WORD + this.#unsigned(4)) * 1000 + (first >>> 2) / 1e6);
  }

  #unsigned(width: number): number {
    let value = 0;
    for (let at = this.#skip(width); at < this.at; at += 1)
      value = value * 0x100 + (this.#bytes[at] as number);
    return value;
  }

  #signed(width: number): number {
    if (width === 8) return this.#signed(4) * WORD + this.#unsigned(4);
    return this.#bytes.readIntBE(this.#skip(width), width);
  }

  /** Returns where the skipped bytes begin. */
  #skip(length: number): number {
    const start = this.at;
    if (length > this.#end - start) throw new RangeError('the value is truncated');
    this.at += length;
    return start;
  }
}

function checkDepth(depth: number): void {
  if (depth >= MAX_DEPTH) throw new RangeError(`more than ${MAX_DEPTH} levels are nested`);
}
