import { WireError } from '@ml/wire';

/** How deep maps and arrays can be nested, as in memberlist. */
const MAX_DEPTH = 1024;
/** The msgpack extension type of timestamps, −1. Their length must be 4, 8 or 12 bytes. */
const TIMESTAMP_TYPE = 0xff;

/** For each type byte: how many bytes the length after it has. 0 if no length follows. */
const LENGTH_WIDTH: Uint8Array = table([
  [0xc4, 1],
  [0xc5, 2],
  [0xc6, 4],
  [0xc7, 1],
  [0xc8, 2],
  [0xc9, 4],
  [0xd9, 1],
  [0xda, 2],
  [0xdb, 4],
  [0xdc, 2],
  [0xdd, 4],
  [0xde, 2],
  [0xdf, 4],
]);

/** For each type byte of a value with a fixed size (floats, integers, some extensions): that size in bytes. */
const FIXED_SIZE: Uint8Array = table([
  [0xca, 4],
  [0xcb, 8],
  [0xcc, 1],
  [0xcd, 2],
  [0xce, 4],
  [0xcf, 8],
  [0xd0, 1],
  [0xd1, 2],
  [0xd2, 4],
  [0xd3, 8],
  [0xd4, 1],
  [0xd5, 2],
  [0xd6, 4],
  [0xd7, 8],
  [0xd8, 16],
]);

/**
 * Finds the end of a msgpack value of any type. The value can arrive in chunks; no piece is read twice, so the time is
 * linear.
 */
export class ValueScanner {
  /** Position of the next type byte, or of the end of the value. It can be after the bytes that have arrived. */
  position: number;
  /** The value must end here or earlier. */
  private readonly limit: number;
  /** How many values are still missing in each map or array that is not complete, outermost first. */
  private readonly missing: number[] = [1];

  constructor(position: number, limit: number) {
    this.position = position;
    this.limit = limit;
  }

  /**
   * Continues with the bytes that have arrived, up to `end`. `bytes` has to begin with the same bytes as in the call
   * before. Returns whether the value is complete.
   * @throws WireError if the value is invalid or goes beyond the limit
   */
  advance(bytes: Uint8Array, end: number): boolean {
    const { missing } = this;
    for (;;) {
      const level = missing.length - 1;
      const left = missing[level];
      if (left === undefined) return this.position <= end;
      if (left === 0) {
        missing.pop();
        continue;
      }
      if (this.position >= end) return false;
      const tag = bytes[this.position] as number;
      const header = headerSize(tag);
      if (this.position + header > end) return false;
      missing[level] = left - 1;
      this.enter(bytes, tag, header);
    }
  }

  /** Skips a value. For a map or an array, skips only the header: the values in it are read next. */
  private enter(bytes: Uint8Array, tag: number, header: number): void {
    const at = this.position;
    const width = LENGTH_WIDTH[tag] as number;
    const length = readLength(bytes, at + 1, width);
    let payload = width > 0 ? length : (FIXED_SIZE[tag] as number);
    let children = 0;
    if (tag < 0x80 || tag >= 0xe0) payload = 0;
    else if (tag < 0x90) children = (tag & 15) * 2;
    else if (tag < 0xa0) children = tag & 15;
    else if (tag < 0xc0) payload = tag & 31;
    else if (tag === 0xc1) {
      throw new WireError('msgpack_type', `msgpack: invalid type byte 0xc1 at byte ${at}`);
    } else if (tag >= 0xdc) {
      payload = 0;
      children = tag >= 0xde ? length * 2 : length;
    } else if (isExtension(tag)) {
      if (bytes[at + header - 1] === TIMESTAMP_TYPE && !isTimestampSize(payload)) {
        const text = `msgpack: the timestamp at byte ${at} has ${payload} bytes, not 4, 8 or 12`;
        throw new WireError('msgpack_type', text);
      }
    }
    this.position = at + header + payload;
    if (this.position > this.limit) {
      throw new WireError(
        'too_large',
        `msgpack: the value at byte ${at} ends at byte ${this.position}, the limit is ${this.limit}`,
      );
    }
    if (children === 0) return;
    if (this.missing.length > MAX_DEPTH) {
      const text = `msgpack: more than ${MAX_DEPTH} maps and arrays are nested at byte ${at}`;
      throw new WireError('msgpack_depth', text);
    }
    this.missing.push(children);
  }
}

function headerSize(tag: number): number {
  return 1 + (LENGTH_WIDTH[tag] as number) + (isExtension(tag) ? 1 : 0);
}

function isExtension(tag: number): boolean {
  return (tag >= 0xc7 && tag <= 0xc9) || (tag >= 0xd4 && tag <= 0xd8);
}

function isTimestampSize(bytes: number): boolean {
  return bytes === 4 || bytes === 8 || bytes === 12;
}

function readLength(bytes: Uint8Array, at: number, width: number): number {
  let length = 0;
  for (let i = 0; i < width; i += 1) length = length * 256 + (bytes[at + i] as number);
  return length;
}

function table(entries: readonly (readonly [number, number])[]): Uint8Array {
  const values = new Uint8Array(256);
  for (const [tag, value] of entries) values[tag] = value;
  return values;
}
