import type { Buffer } from 'node:buffer';

// Strings are WTF-8: UTF-8 in which a lone surrogate takes the three bytes of its code unit. So text that was cut in the
// middle of a character can be joined again by its receiver.

const LONE_SURROGATE = /(\p{Surrogate})/u;
const SURROGATE_LEAD = 0xed;
/** Keys and topics repeat. Comparing a short one with a recent string is faster than making a new one, and hashing that. */
const MAX_CACHED_BYTES = 64;
const CACHE_SLOTS = 1024;

const recent: string[] = new Array(CACHE_SLOTS).fill('');

/** Writes all of `text`, which takes `Buffer.byteLength(text)` bytes. */
export function writeText(text: string, bytes: Buffer, start: number): void {
  if (text.isWellFormed()) {
    bytes.write(text, start);
    return;
  }
  let at = start;
  for (const part of text.split(LONE_SURROGATE)) {
    const unit = part.charCodeAt(0);
    if (part.isWellFormed()) at += bytes.write(part, at);
    else at = bytes.writeUIntBE(0xed8080 | ((unit & 0xfc0) << 2) | (unit & 0x3f), at, 3);
  }
}

export function readText(bytes: Buffer, start: number, end: number): string {
  const length = end - start;
  if (length > MAX_CACHED_BYTES) return decode(bytes, start, end);
  let hash = length;
  for (let at = Math.max(start, end - 8); at < end; at += 1)
    hash = (hash * 31 + (bytes[at] as number)) | 0;
  const slot = hash & (CACHE_SLOTS - 1);
  const known = recent[slot] as string;
  if (known.length === length && startsWithAscii(bytes, start, known)) return known;
  const text = decode(bytes, start, end);
  recent[slot] = text;
  return text;
}

function startsWithAscii(bytes: Buffer, start: number, text: string): boolean {
  for (let at = 0; at < text.length; at += 1) {
    const unit = text.charCodeAt(at);
    if (unit >= 0x80 || unit !== bytes[start + at]) return false;
  }
  return true;
}

function decode(bytes: Buffer, start: number, end: number): string {
  const text = bytes.toString(undefined, start, end);
  return text.includes('\uFFFD') ? decodeSurrogates(bytes, start, end) : text;
}

function decodeSurrogates(bytes: Buffer, start: number, end: number): string {
  let text = '';
  let from = start;
  for (let at = start; at + 3 <= end; at += 1) {
    const rest = bytes[at] === SURROGATE_LEAD ? bytes.readUInt16BE(at + 1) : 0;
    if ((rest & 0xe0c0) !== 0xa080) continue;
    const unit = 0xd000 | ((rest & 0x3f00) >> 2) | (rest & 0x3f);
    text += bytes.toString(undefined, from, at) + String.fromCharCode(unit);
    from = at + 3;
  }
  return text + bytes.toString(undefined, from, end);
}
