import { errorMessage } from '@ml/runtime';
import { Reader, Writer } from 'protobufjs/minimal.js';
import { WireError } from './errors.ts';
import { decodeUtf8, encodeUtf8, isAscii } from './utf8.ts';

/** Wire types: the last three bits of a tag say how the value is laid out. */
const VARINT = 0;
const LENGTH_DELIMITED = 2;

/** Results of {@link ProtobufReader.takeUint32s} share pieces of this many numbers: 8 KB. */
const MAX_SHARED_NUMBERS = 2048;

const TWO_32 = 2 ** 32;
const MAX_INT64 = { low: -1, high: 0x7fffffff, unsigned: false };

/**
 * Reads one protobuf message, field by field. Call {@link next} until it returns false, and after each call the method
 * for the type of that field.
 *
 * This is the `Reader` of protobufjs without its message types, which drop unknown fields and replace broken UTF-8.
 * Every method throws a {@link WireError} `bad_protobuf` when the bytes are malformed or the field has another type.
 */
export class ProtobufReader {
  /** The number of the current field. */
  field: number = 0;
  readonly #reader: StrictReader;
  #wireType = 0;
  #fieldStart = 0;
  #valueStart = 0;
  /** Holds the collected numbers from `#start` to `#end`. Results before `#start` are views of it. */
  #numbers = new Uint32Array(0);
  #start = 0;
  #end = 0;

  /** @param bytes the whole message. It is not copied and must not change while it is read. */
  constructor(bytes: Uint8Array) {
    this.#reader = new StrictReader(bytes);
  }

  /** Moves to the next field. Returns false at the end of the message. */
  next(): boolean {
    const reader = this.#reader;
    if (reader.pos >= reader.len) return false;
    this.#fieldStart = reader.pos;
    const tag = this.#read(readTag);
    this.field = tag >>> 3;
    this.#wireType = tag & 7;
    this.#valueStart = reader.pos;
    if (this.field === 0) throw this.#error('a field cannot have number 0');
    return true;
  }

  /** A uint32. Of a larger number only the lower 32 bits count. */
  uint32(): number {
    this.#expect(VARINT);
    return this.#read(readUint32);
  }

  /** An int32 or an enum. */
  int32(): number {
    return this.uint32() | 0;
  }

  /** An int64. Beyond 2^53 it is rounded. */
  int64(): number {
    this.#expect(VARINT);
    return this.#read(readInt64);
  }

  uint64(): bigint {
    this.#expect(VARINT);
    return this.#read(readUint64);
  }

  bool(): boolean {
    this.#expect(VARINT);
    return this.#read(readBool);
  }

  /** Bytes. The result is a view of the message, not a copy. */
  bytes(): Uint8Array {
    this.#expect(LENGTH_DELIMITED);
    return this.#read(readBytes);
  }

  /**
   * A string. Bytes that are not UTF-8 are kept as {@link decodeUtf8} keeps them.
   * @param expected a likely value. It is returned when the bytes say the same, which is faster than making a string.
   */
  text(expected: string = ''): string {
    this.#expect(LENGTH_DELIMITED);
    const reader = this.#reader;
    const end = this.#read(readEnd);
    if (isAscii(reader.buf, reader.pos, end, expected)) {
      reader.pos = end;
      return expected;
    }
    const start = reader.pos;
    reader.pos = this.#valueStart;
    try {
      return reader.stringVerify();
    } catch (_notUtf8) {
      return decodeUtf8(reader.raw(start, end));
    }
  }

  /**
   * Collects the numbers of a `repeated uint32` until {@link takeUint32s}. Most writers pack them into one field; others
   * send several fields, or one for each number.
   */
  uint32s(): void {
    if (this.#wireType === VARINT) {
      const value = this.uint32();
      this.#makeRoom(1);
      this.#numbers[this.#end++] = value;
      return;
    }
    this.#expect(LENGTH_DELIMITED);
    const end = this.#read(readEnd);
    const start = this.#reader.pos;
    // Most tokens take five bytes, a few of them four. Smaller numbers may need more room: they are then read again.
    this.#makeRoom((end - start + 3) >> 2);
    let last = this.#readPacked(end);
    if (last > this.#numbers.length) {
      this.#reader.pos = start;
      this.#makeRoom(end - start);
      last = this.#readPacked(end);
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
    this.#expect(LENGTH_DELIMITED);
    const reader = this.#reader;
    const { field } = this;
    const valueStart = this.#valueStart;
    const outerEnd = reader.len;
    reader.pos = valueStart;
    const end = this.#read(readEnd);
    reader.len = end;
    const result = read();
    reader.pos = end;
    reader.len = outerEnd;
    this.field = field;
    this.#wireType = LENGTH_DELIMITED;
    this.#valueStart = valueStart;
    return result;
  }

  /** Skips the field. */
  skip(): void {
    try {
      this.#reader.skipType(this.#wireType, 0, this.field);
    } catch (cause) {
      throw this.#damaged(cause);
    }
  }

  /**
   * Skips the field and returns its bytes with the tag, to be written again by {@link ProtobufWriter.raw}. The result is
   * a view of the message, not a copy.
   */
  raw(): Uint8Array {
    this.skip();
    return this.#reader.raw(this.#fieldStart, this.#reader.pos);
  }

  /** Makes room for `count` more numbers behind the collected ones. */
  #makeRoom(count: number): void {
    if (this.#end + count <= this.#numbers.length) return;
    const collected = this.#numbers.subarray(this.#start, this.#end);
    const { buf, pos } = this.#reader;
    const likely = Math.min((buf.length - pos) >> 2, MAX_SHARED_NUMBERS);
    const room = Math.max(likely, collected.length + count, 2 * collected.length);
    this.#numbers = new Uint32Array(room);
    this.#numbers.set(collected);
    this.#start = 0;
    this.#end = collected.length;
  }

  /** Reads packed numbers up to `end` and returns where they end in `#numbers`, even if there is no room for all. */
  #readPacked(end: number): number {
    return this.#read((reader) => readPacked(reader, end, this.#numbers, this.#end));
  }

  #expect(wireType: number): void {
    if (this.#wireType !== wireType) throw this.#error(`unexpected wire type ${this.#wireType}`);
  }

  #read<T>(read: (reader: StrictReader) => T): T {
    try {
      return read(this.#reader);
    } catch (cause) {
      throw this.#damaged(cause);
    }
  }

  /** Turns an error of protobufjs into ours. It throws a RangeError when it reaches the end of the message. */
  #damaged(cause: unknown): WireError {
    const problem = errorMessage(cause);
    return this.#error(cause instanceof RangeError ? 'the value is truncated' : problem, { cause });
  }

  #error(problem: string, options?: ErrorOptions): WireError {
    const message = `protobuf: field ${this.field} at byte ${this.#fieldStart}: ${problem}`;
    return new WireError('bad_protobuf', message, options);
  }
}

/**
 * Writes one protobuf message with the `Writer` of protobufjs. Fields must be written in ascending order to get the same
 * bytes as other implementations. As in proto3, a field that is 0, false or empty is left out, unless `always` is set:
 * the key and the value of a map entry are always written.
 */
export class ProtobufWriter {
  readonly #writer = new Writer();

  /** @param memory the buffer to write to while the message fits; a longer one allocates. */
  constructor(memory?: Uint8Array) {
    if (memory !== undefined && memory.length > 0) this.#writer.buf = memory;
  }

  /** An int32, int64 or enum. Values outside the range of int64 are clamped. */
  int64(field: number, value: number, always = false): this {
    if (value === 0 && !always) return this;
    this.#tag(field, VARINT).int64(value >= 2 ** 63 ? MAX_INT64 : Math.max(value, -(2 ** 63)));
    return this;
  }

  uint64(field: number, value: bigint, always = false): this {
    if (value === 0n && !always) return this;
    const low = Number(BigInt.asUintN(32, value));
    const high = Number(BigInt.asUintN(32, value >> 32n));
    this.#tag(field, VARINT).uint64({ low, high, unsigned: true });
    return this;
  }

  bool(field: number, value: boolean): this {
    if (value) this.#tag(field, VARINT).bool(value);
    return this;
  }

  text(field: number, value: string, always = false): this {
    if (!value.isWellFormed()) return this.bytes(field, encodeUtf8(value));
    if (value !== '' || always) this.#tag(field, LENGTH_DELIMITED).string(value);
    return this;
  }

  bytes(field: number, value: Uint8Array, always = false): this {
    if (value.length > 0 || always) this.#tag(field, LENGTH_DELIMITED).bytes(value);
    return this;
  }

  /** A `repeated uint32`, packed into one field. */
  uint32s(field: number, values: Uint32Array): this {
    // The type asks for an array, but the method only reads `length` and the numbers.
    const list = values as unknown as number[];
    if (values.length > 0) this.#tag(field, LENGTH_DELIMITED).uint32s(list);
    return this;
  }

  /** A message inside this one: `write` writes its fields to this writer. It is written even when it is empty. */
  message(field: number, write: () => void): this {
    this.#tag(field, LENGTH_DELIMITED).fork();
    write();
    this.#writer.ldelim();
    return this;
  }

  /** Whole fields as {@link ProtobufReader.raw} returned them. */
  raw(fields: Uint8Array): this {
    this.#writer.raw(fields);
    return this;
  }

  /** The message so far: a view of the memory that is written to. */
  finish(): Uint8Array {
    return this.#writer.finish(true);
  }

  #tag(field: number, wireType: number): Writer {
    return this.#writer.uint32((field << 3) | wireType);
  }
}

/** Go refuses numbers of more than 10 bytes also in unknown fields, which protobufjs skips whatever their length. */
class StrictReader extends Reader {
  declare view: DataView;

  constructor(bytes: Uint8Array) {
    super(bytes);
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  override skip(length?: number): this {
    if (length === undefined) this.uint32();
    else super.skip(length);
    return this;
  }
}

const readTag = (reader: Reader): number => reader.tag();
const readUint32 = (reader: Reader): number => reader.uint32();
const readInt64 = (reader: Reader): number => {
  const { low, high } = reader.int64();
  return high * TWO_32 + (low >>> 0);
};
const readUint64 = (reader: Reader): bigint => {
  const { low, high } = reader.uint64();
  return (BigInt(high >>> 0) << 32n) | BigInt(low >>> 0);
};
const readBool = (reader: Reader): boolean => reader.bool();
const readBytes = (reader: Reader): Uint8Array => reader.bytes();

/** Reads the length of a value and returns where the value ends. */
function readEnd(reader: Reader): number {
  const end = reader.uint32() + reader.pos;
  if (end > reader.len) throw new RangeError('index out of range');
  return end;
}

/** The first four bytes of a number that has five. */
const FOUR_OF_FIVE = 0x80808080 | 0;

/**
 * Reads packed numbers up to `end` and returns how many there are in `into` then. In place of `uint32s` of protobufjs,
 * which takes four times as long: nearly all tokens have five bytes, so four of them are read at once.
 */
function readPacked(reader: StrictReader, end: number, into: Uint32Array, from: number): number {
  const { view } = reader;
  let count = from;
  let at = reader.pos;
  while (at < end) {
    const four = at + 5 <= end ? view.getInt32(at, true) : 0;
    const fifth = (four & FOUR_OF_FIVE) === FOUR_OF_FIVE ? view.getUint8(at + 4) : 16;
    if (fifth < 16) {
      const low = (four & 0x7f) | ((four >>> 1) & 0x3f80);
      const high = ((four >>> 2) & 0x1fc000) | ((four >>> 3) & 0xfe00000);
      into[count++] = low | high | (fifth << 28);
      at += 5;
    } else {
      reader.pos = at;
      into[count++] = reader.uint32();
      at = reader.pos;
    }
  }
  if (at > end) throw new RangeError('index out of range');
  reader.pos = end;
  return count;
}
