import { checkOptions } from '@ml/runtime/internal';
import { toBytes } from './bytes.ts';
import { WireError } from './errors.ts';

/** Options of {@link snappyDecode}. */
export interface SnappyDecodeOptions {
  /** The longest output to accept, in bytes. */
  readonly maxBytes: number;
  /** A buffer for the output. The result is a view of it if the output fits in there. Default: a new one. */
  readonly into?: Uint8Array;
}

/** The format has 32 bits for the decoded length. */
const MAX_BLOCK_BYTES = 0xffffffff;
/** The input is encoded in pieces of this size, so that offsets fit in two bytes. */
const PIECE_BYTES = 65_536;
/** Shorter pieces are not compressed. */
const MIN_MATCHED_BYTES = 17;
/** The last bytes of a piece are not compressed, so that four bytes can be read at once before them. */
const TAIL_BYTES = 15;
/** Inputs from this length on are compressed only if samples of them get shorter. */
const SAMPLED_FROM_BYTES = 16_384;
const SAMPLE_BYTES = 4096;
const SAMPLES = 3;
/** Samples must get shorter by at least 1/8. Random tokens, which are most of a ring, do not. */
const LEAST_GAIN = 8;
/** The decoded length at the start of a block takes up to this many bytes. */
const MAX_LENGTH_BYTES = 5;
/** The tag of a literal of up to {@link PIECE_BYTES} takes up to this many bytes. */
const MAX_LITERAL_TAG_BYTES = 3;
/** At best, 3 bytes decode to 64. */
const MAX_EXPANSION = 22;

const TABLE_BITS = 14;
/** The last position in the piece where four bytes with this hash began. */
const table = new Uint16Array(1 << TABLE_BITS);
const scratch = new Uint8Array(worstCase(SAMPLE_BYTES));

/**
 * Compresses `bytes` to one snappy block, without framing. Long input that hardly gets shorter is stored as it is.
 * @throws {WireError} `bad_snappy` when `bytes` is longer than 4 GiB
 */
export function snappyEncode(input: Uint8Array): Uint8Array {
  const bytes = toBytes(input, 'snappyEncode: the input');
  const length = bytes.length;
  if (length > MAX_BLOCK_BYTES) {
    throw new WireError(
      'bad_snappy',
      `snappy: ${length} bytes do not fit in one block of ${MAX_BLOCK_BYTES}`,
    );
  }
  if (length >= SAMPLED_FROM_BYTES && !samplesShrink(bytes)) return encodeLiterals(bytes);
  const most = worstCase(length);
  const fits = most <= scratch.length;
  const out = fits ? scratch : new Uint8Array(most);
  let at = writeLength(out, length);
  for (let start = 0; start < length; start += PIECE_BYTES) {
    const end = Math.min(length, start + PIECE_BYTES);
    at = encodePiece(bytes, { start, end }, out, at);
  }
  return fits ? out.slice(0, at) : out.subarray(0, at);
}

/** A block that holds `bytes` uncompressed. */
function encodeLiterals(bytes: Uint8Array): Uint8Array {
  const length = bytes.length;
  const pieces = Math.ceil(length / PIECE_BYTES);
  const out = new Uint8Array(MAX_LENGTH_BYTES + length + pieces * MAX_LITERAL_TAG_BYTES);
  let at = writeLength(out, length);
  for (let start = 0; start < length; start += PIECE_BYTES) {
    at = writeLiteral(bytes, { start, end: Math.min(length, start + PIECE_BYTES) }, out, at);
  }
  return out.subarray(0, at);
}

/**
 * Decompresses the output of {@link snappyEncode}. Never allocates more than the block can fill.
 * @throws {WireError} `bad_snappy` when the block is malformed or truncated, or decodes to more than `maxBytes`
 */
export function snappyDecode(input: Uint8Array, options: SnappyDecodeOptions): Uint8Array {
  const bytes = toBytes(input, 'snappyDecode: the input');
  const given: unknown = options;
  if (given === undefined || given === null)
    throw new TypeError('snappyDecode: pass { maxBytes }, the longest output to accept');
  checkOptions('snappyDecode', options, { maxBytes: true, into: true });
  const end = bytes.length;
  let at = 0;
  let length = 0;
  for (let scale = 1; ; scale *= 128) {
    const byte = bytes[at];
    if (byte === undefined)
      throw new WireError('bad_snappy', 'snappy: the block ends inside its length');
    at += 1;
    length += (byte & 127) * scale;
    if (length > MAX_BLOCK_BYTES || at > 5) {
      throw new WireError('bad_snappy', 'snappy: the length at the start is not a 32-bit number');
    }
    if (byte < 128) break;
  }
  if (length > options.maxBytes) {
    throw new WireError(
      'bad_snappy',
      `snappy: the block decodes to ${length} bytes, more than the limit of ${options.maxBytes}`,
    );
  }
  if (length > (end - at) * MAX_EXPANSION) {
    throw new WireError(
      'bad_snappy',
      `snappy: ${end - at} bytes cannot decode to ${length} bytes, as the block claims`,
    );
  }
  const { into } = options;
  const out =
    into === undefined || into.length < length ? new Uint8Array(length) : into.subarray(0, length);
  decodeElements(bytes, at, out);
  return out;
}

function decodeElements(bytes: Uint8Array, from: number, out: Uint8Array): void {
  const end = bytes.length;
  const limit = out.length;
  let at = from;
  let done = 0;
  while (at < end) {
    const tag = bytes[at] ?? 0;
    at += 1;
    const kind = tag & 3;
    let length = (tag >>> 2) + 1;
    if (kind === 0) {
      if (length > 60) {
        const width = length - 60;
        if (at + width > end) throw cut(at);
        length = readLittle(bytes, at, width) + 1;
        at += width;
      }
      if (length > end - at) throw cut(at);
      if (length > limit - done) throw tooMuch(at, limit);
      if (length < 32) {
        for (let i = 0; i < length; i += 1) out[done + i] = bytes[at + i] ?? 0;
      } else {
        out.set(bytes.subarray(at, at + length), done);
      }
      at += length;
      done += length;
      continue;
    }
    let offset: number;
    if (kind === 1) {
      if (at >= end) throw cut(at);
      length = 4 + ((tag >>> 2) & 7);
      offset = ((tag >>> 5) << 8) | (bytes[at] ?? 0);
      at += 1;
    } else {
      const width = kind === 2 ? 2 : 4;
      if (at + width > end) throw cut(at);
      offset = readLittle(bytes, at, width);
      at += width;
    }
    if (offset === 0 || offset > done) {
      throw new WireError(
        'bad_snappy',
        `snappy: the copy before byte ${at} starts ${offset} bytes back, but only ${done} are decoded`,
      );
    }
    if (length > limit - done) throw tooMuch(at, limit);
    // Byte by byte, because a copy can include bytes that it writes itself. Repetitions are encoded this way.
    for (const stop = done + length; done < stop; done += 1) out[done] = out[done - offset] ?? 0;
  }
  if (done !== limit) {
    throw new WireError('bad_snappy', `snappy: the block ends after ${done} of ${limit} bytes`);
  }
}

function cut(at: number): WireError {
  return new WireError('bad_snappy', `snappy: the input ends inside the element before byte ${at}`);
}

function tooMuch(at: number, limit: number): WireError {
  return new WireError(
    'bad_snappy',
    `snappy: at byte ${at}, the output is longer than the ${limit} bytes that the block claims`,
  );
}

function readLittle(bytes: Uint8Array, at: number, width: number): number {
  let value = 0;
  for (let i = width - 1; i >= 0; i -= 1) value = value * 256 + (bytes[at + i] ?? 0);
  return value;
}

interface Range {
  readonly start: number;
  readonly end: number;
}

function worstCase(length: number): number {
  return 32 + length + Math.ceil(length / 6);
}

function writeLength(out: Uint8Array, length: number): number {
  let at = 0;
  let rest = length;
  while (rest > 127) {
    out[at] = (rest & 127) | 128;
    at += 1;
    rest = Math.floor(rest / 128);
  }
  out[at] = rest;
  return at + 1;
}

/** Whether samples of `bytes` get enough shorter to compress all of them. */
function samplesShrink(bytes: Uint8Array): boolean {
  let encoded = 0;
  for (let i = 0; i < SAMPLES; i += 1) {
    const start = Math.floor(((bytes.length - SAMPLE_BYTES) * i) / (SAMPLES - 1));
    encoded += encodePiece(bytes, { start, end: start + SAMPLE_BYTES }, scratch, 0);
  }
  return encoded * LEAST_GAIN < SAMPLES * SAMPLE_BYTES * (LEAST_GAIN - 1);
}

/** Replaces repetitions within one piece. Takes longer and longer steps while it finds none. */
function encodePiece(bytes: Uint8Array, range: Range, out: Uint8Array, from: number): number {
  const { start, end } = range;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (end - start < MIN_MATCHED_BYTES) return writeLiteral(bytes, range, out, from);
  let shift = 24;
  for (let size = 256; size < 1 << TABLE_BITS && size < end - start; size <<= 1) shift -= 1;
  table.fill(0, 0, 1 << (32 - shift));
  const last = end - TAIL_BYTES;
  let at = from;
  let pending = start;
  let skip = 32;
  let i = start + 1;
  while (i < last) {
    const four = view.getInt32(i, true);
    const slot = Math.imul(four, 0x1e35a7bd) >>> shift;
    const candidate = start + (table[slot] ?? 0);
    table[slot] = i - start;
    if (view.getInt32(candidate, true) !== four) {
      i += skip >>> 5;
      skip += 1;
      continue;
    }
    if (i > pending) at = writeLiteral(bytes, { start: pending, end: i }, out, at);
    let match = 4;
    while (i + match < end && bytes[i + match] === bytes[candidate + match]) match += 1;
    at = writeCopy(out, at, i - candidate, match);
    i += match;
    pending = i;
    skip = 32;
  }
  return pending < end ? writeLiteral(bytes, { start: pending, end }, out, at) : at;
}

function writeLiteral(bytes: Uint8Array, range: Range, out: Uint8Array, from: number): number {
  const { start, end } = range;
  const length = end - start;
  const stored = length - 1;
  let at = from;
  if (stored < 60) {
    out[at++] = stored << 2;
  } else if (stored < 256) {
    out[at++] = 60 << 2;
    out[at++] = stored;
  } else {
    out[at++] = 61 << 2;
    out[at++] = stored & 255;
    out[at++] = stored >>> 8;
  }
  if (length < 32) {
    for (let i = 0; i < length; i += 1) out[at + i] = bytes[start + i] ?? 0;
  } else {
    out.set(bytes.subarray(start, end), at);
  }
  return at + length;
}

function writeCopy(out: Uint8Array, from: number, offset: number, length: number): number {
  let at = from;
  let rest = length;
  while (rest > 0) {
    // 60 instead of 64 before the last piece, so that at least 4 remain: there are no shorter copies.
    const piece = rest >= 68 ? 64 : rest > 64 ? 60 : rest;
    rest -= piece;
    if (piece < 12 && offset < 2048) {
      out[at++] = ((offset >>> 8) << 5) | ((piece - 4) << 2) | 1;
      out[at++] = offset & 255;
    } else {
      out[at++] = ((piece - 1) << 2) | 2;
      out[at++] = offset & 255;
      out[at++] = offset >>> 8;
    }
  }
  return at;
}
