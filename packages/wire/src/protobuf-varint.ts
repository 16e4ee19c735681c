// protobufjs 7 checks neither the end nor the length of a varint in `uint32()`, and misreads one of six to nine bytes.
// Its 64-bit methods round once a program has set `protobuf.util.Long` to undefined, which applies to the whole process.
import type { Long, Reader } from 'protobufjs/minimal.js';

const MAX_VARINT_BYTES = 10;

/** A tag or a length. @throws {RangeError} if the varint is cut off or has more than 32 bits */
export function readVarint32(reader: Reader): number {
  const start = reader.pos;
  const value = reader.uint32();
  if (reader.pos > reader.len) throw new RangeError('a number is cut off');
  if (reader.pos - start > 4 && (reader.buf[start + 4] ?? 0) > 0x0f)
    throw new RangeError('a tag or a length has more than 32 bits');
  return value;
}

/** The two halves of any varint, each as an int32. @throws {RangeError} if the varint is cut off or too long */
export function readVarint64(reader: Reader): Long {
  const start = reader.pos;
  const { buf, pos } = reader.skip();
  if (pos - start > MAX_VARINT_BYTES) throw new RangeError('a number has more than 10 bytes');
  let low = 0;
  let high = 0;
  for (let at = start, shift = 0; at < pos; at++, shift += 7) {
    const bits = (buf[at] ?? 0) & 0x7f;
    if (shift < 32) low |= bits << shift;
    if (shift >= 28) high |= shift === 28 ? bits >> 4 : bits << (shift - 32);
  }
  return { low, high, unsigned: true };
}

/**
 * Reads varints into `into` from the index `first`, until the reader is at `end` or `into` is full. Returns the next free index.
 * Of a larger number, the lower 32 bits count.
 */
export function readUint32s(reader: Reader, end: number, into: Uint32Array, first: number): number {
  let at = first;
  for (let start = reader.pos; start < end && at < into.length; start = reader.pos, at++) {
    into[at] = reader.uint32();
    if (reader.pos - start <= 5) continue;
    reader.pos = start;
    into[at] = readVarint64(reader).low;
  }
  return at;
}
