import { toBytes } from './bytes.ts';
import { WireError } from './errors.ts';
import {
  FIXED_32,
  FIXED_64,
  GROUP_END,
  GROUP_START,
  LENGTH_DELIMITED,
  VARINT,
} from './protobuf.ts';
import { decodeUtf8Range, isAscii } from './utf8.ts';

const MAX_VARINT_BYTES = 10;
const MAX_GROUP_DEPTH = 100;
const TWO_32 = 2 ** 32;
/** The continuation bits of the first three bytes of a varint. */
const THREE_OF_FOUR = 0x808080;

/** Results of {@link ProtobufReader.takeUint32s} share slabs of this many numbers: 32 KB. */
const MAX_SHARED_NUMBERS = 8192;
const NO_NUMBERS = new Uint32Array(0);

/**
 * Reads one protobuf message, field by field. Call {@link next} until it returns false, and after each call the method
 * for the type of that field. Unlike the message types of a library, it keeps unknown fields and broken UTF-8.
 *
 * Every method throws a {@link WireError} `bad_protobuf` when the bytes are malformed or the field has another type.
 */
export class ProtobufReader {
  /** The number of the current field. */
  field: number = 0;
  readonly #bytes: Uint8Array;
  #view: DataView | undefined;
  #at = 0;
  /** Where the message that is being read ends. */
  #limit: number;
  /** The upper 32 bits of the last varint. */
  #high = 0;
  #wireType = 0;
  #fieldStart = 0;
  #valueStart = 0;
  /** Holds the collected numbers from `#start` to `#end`. Results before `#start` are views of it. */
  #numbers: Uint32Array = NO_NUMBERS;
  #start = 0;
  #end = 0;

  /**
   * @param bytes the whole message. It is not copied and must not change while it is read.
   * @param memory where {@link uint32s} collects numbers while they fit. Default: new memory.
   */
  constructor(bytes: Uint8Array, memory?: Uint32Array) {
    if (memory !== undefined) this.#numbers = memory;
    this.#bytes = toBytes(bytes, 'ProtobufReader: the message');
    this.#limit = this.#bytes.length;
  }

  /** Moves to the next field. Returns false at the end of the message. */
  next(): boolean {
    if (this.#at >= this.#limit) return false;
    this.#fieldStart = this.#at;
    const tag = this.#tag();
    this.field = tag >>> 3;
    this.#wireType = tag & 7;
    this.#valueStart = this.#at;
    return true;
  }

  /** A uint32. Of a larger number only the lower 32 bits count. */
  uint32(): number {
    return this.int32() >>> 0;
  }

  /** An int32 or an enum. */
  int32(): number {
    this.#expect(VARINT);
    return this.#varint();
  }

  /** An int64. Beyond 2^53 it is rounded. */
  int64(): number {
    const low = this.uint32();
    return this.#high === 0 ? low : this.#high * TWO_32 + low;
  }

  uint64(): bigint {
    const low = this.uint32();
    return (BigInt(this.#high >>> 0) << 32n) | BigInt(low);
  }

  bool(): boolean {
    return (this.int32() | this.#high) !== 0;
  }

  /** Bytes. The result is a view of the message, not a copy. */
  bytes(): Uint8Array {
    const end = this.#valueEnd();
    const start = this.#at;
    this.#at = end;
    return this.#bytes.subarray(start, end);
  }

  /**
   * A string. Bytes that are not UTF-8 are kept as `decodeUtf8` keeps them.
   * @param expected a likely value. It is returned when the bytes say the same, which is faster than making a string.
   */
  text(expected: string = ''): string {
    const end = this.#valueEnd();
    const start = this.#at;
    this.#at = end;
    const bytes = this.#bytes;
    return isAscii(bytes, start, end, expected) ? expected : decodeUtf8Range(bytes, start, end);
  }

  /**
   * Collects the numbers of a `repeated uint32` until {@link takeUint32s}. Most writers pack them into one field; others
   * send several fields, or one for each number.
   */
  uint32s(): void {
    if (this.#wireType === VARINT) {
      const value = this.#varint();
      this.#makeRoom(1);
      this.#numbers[this.#end++] = value;
      return;
    }
    const end = this.#valueEnd();
    const start = this.#at;
    // Most tokens take five bytes, a few of them four. Smaller numbers may need more room: they are then read again.
    this.#makeRoom((end - start + 3) >> 2);
    let last = this.#packed(end);
    if (last > this.#numbers.length) {
      this.#at = start;
      this.#makeRoom(end - start);
      last = this.#packed(end);
    }
    this.#end = last;
  }

  /**
   * Returns the collected numbers and resets. Small results of one message share a slab: an allocation for each of them
   * would slow down decoding a ring by a sixth.
   */
  takeUint32s(): Uint32Array {
    const taken = this.#numbers.subarray(this.#start, this.#end);
    this.#start = this.#end;
    return taken;
  }

  /**
   * A message inside this one: `read` reads its fields from this reader until {@link next} returns false. Can be called
   * several times for one field.
   */
  message<T>(read: () => T): T {
    const { field } = this;
    const valueStart = this.#valueStart;
    const outerLimit = this.#limit;
    this.#at = valueStart;
    const end = this.#valueEnd();
    this.#limit = end;
    const result = read();
    this.#at = end;
    this.#limit = outerLimit;
    this.field = field;
    this.#wireType = LENGTH_DELIMITED;
    this.#valueStart = valueStart;
    return result;
  }

  /** Skips the field. */
  skip(): void {
    this.#skip(this.#wireType, this.field, 0);
  }

  /**
   * Skips the field and returns its bytes with the tag, to be written again by `ProtobufWriter.raw`. The result is a view
   * of the message, not a copy.
   */
  raw(): Uint8Array {
    this.skip();
    return this.#bytes.subarray(this.#fieldStart, this.#at);
  }

  #skip(wireType: number, field: number, depth: number): void {
    if (wireType === VARINT) this.#varint();
    else if (wireType === LENGTH_DELIMITED) this.#at = this.#delimitedEnd();
    else if (wireType === FIXED_64) this.#at = this.#endAfter(8);
    else if (wireType === FIXED_32) this.#at = this.#endAfter(4);
    else if (wireType === GROUP_START) this.#skipGroup(field, depth + 1);
    else throw this.#error(`invalid wire type ${wireType}`);
  }

  #skipGroup(field: number, depth: number): void {
    if (depth > MAX_GROUP_DEPTH) throw this.#error('groups are nested too deeply');
    for (let tag = this.#tag(); tag !== ((field << 3) | GROUP_END); tag = this.#tag()) {
      this.#skip(tag & 7, tag >>> 3, depth);
    }
  }

  #tag(): number {
    const tag = this.#varint();
    if (this.#high !== 0) throw this.#error('the tag has more than 32 bits');
    if (tag >>> 3 === 0) throw this.#error('a field cannot have number 0');
    return tag;
  }

  /** Returns the lower 32 bits as an int32, and leaves the others in `#high`. */
  #varint(): number {
    const at = this.#at;
    const first = at < this.#limit ? (this.#bytes[at] as number) : 0x80;
    if (first >= 0x80) return this.#longVarint();
    this.#at = at + 1;
    this.#high = 0;
    return first;
  }

  #longVarint(): number {
    let low = 0;
    let high = 0;
    for (let shift = 0; shift < 7 * MAX_VARINT_BYTES; shift += 7) {
      if (this.#at >= this.#limit) throw this.#error('the value is truncated');
      const byte = this.#bytes[this.#at++] as number;
      const bits = byte & 0x7f;
      if (shift < 32) low |= bits << shift;
      if (shift === 28) high = bits >> 4;
      else if (shift > 28) high |= bits << (shift - 32);
      if (byte < 0x80) {
        this.#high = high;
        return low;
      }
    }
    throw this.#error(`a number has more than ${MAX_VARINT_BYTES} bytes`);
  }

  /** Reads the length of the current field, and returns where its value ends. */
  #valueEnd(): number {
    this.#expect(LENGTH_DELIMITED);
    return this.#delimitedEnd();
  }

  #delimitedEnd(): number {
    const length = this.#varint();
    if (length < 0 || this.#high !== 0) throw this.#error('the value is truncated');
    return this.#endAfter(length);
  }

  #endAfter(length: number): number {
    if (length > this.#limit - this.#at) throw this.#error('the value is truncated');
    return this.#at + length;
  }

  /**
   * Reads packed numbers up to `end` and returns where they end in `#numbers`, even if there is no room for all. Nearly all
   * tokens have four or five bytes, so four are read at once.
   */
  #packed(end: number): number {
    const bytes = this.#bytes;
    this.#view ??= new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const view = this.#view;
    const into = this.#numbers;
    let count = this.#end;
    let at = this.#at;
    while (at < end) {
      for (const last = end - 5; at <= last; ) {
        const four = view.getInt32(at, true);
        if ((four & THREE_OF_FOUR) !== THREE_OF_FOUR) break;
        const pairs = (four & 0x7f007f) | ((four >> 1) & 0x3f803f80);
        const low = (pairs & 0x3fff) | ((pairs >> 2) & 0xfffc000);
        if (four >= 0) {
          into[count++] = low;
          at += 4;
          continue;
        }
        const fifth = bytes[at + 4] as number;
        if (fifth >= 0x80) break;
        into[count++] = low | (fifth << 28);
        at += 5;
      }
      if (at === end) break;
      this.#at = at;
      into[count++] = this.#longVarint();
      at = this.#at;
    }
    if (at > end) throw this.#error('the value is truncated');
    this.#at = end;
    return count;
  }

  /** Makes room for `count` more numbers behind the collected ones. */
  #makeRoom(count: number): void {
    if (this.#end + count <= this.#numbers.length) return;
    const collected = this.#end - this.#start;
    const likely = Math.min((this.#bytes.length - this.#at) >> 2, MAX_SHARED_NUMBERS);
    const numbers = new Uint32Array(Math.max(likely, collected + count, 2 * collected));
    if (collected > 0) numbers.set(this.#numbers.subarray(this.#start, this.#end));
    this.#numbers = numbers;
    this.#start = 0;
    this.#end = collected;
  }

  #expect(wireType: number): void {
    if (this.#wireType !== wireType) throw this.#error(`unexpected wire type ${this.#wireType}`);
  }

  #error(problem: string): WireError {
    const message = `protobuf: field ${this.field} at byte ${this.#fieldStart}: ${problem}`;
    return new WireError('bad_protobuf', message);
  }
}
