const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const MAX_SHORT_BYTES = 64;

/** Orders strings by their UTF-8 bytes, as Go does. JavaScript's `<` puts characters beyond U+FFFF elsewhere. */
export function compareUtf8(a: string, b: string): number {
  if (a === b) return 0;
  if (!isText(a) || !isText(b)) throw notText(isText(a) ? b : a);
  const shared = Math.min(a.length, b.length);
  for (let i = 0; i < shared; i++) {
    const x = a.charCodeAt(i);
    const y = b.charCodeAt(i);
    if (x === y) continue;
    if (isSurrogate(x) || isSurrogate(y)) return compareBytes(encodeUtf8(a), encodeUtf8(b));
    return x - y;
  }
  return a.length - b.length;
}

/** A regular expression scans long text ten times as fast as a loop, but costs more to start. */
const SHORT_TEXT = 32;
const BEYOND_ASCII = /[^\0-\x7f]/;

/** How many bytes `text` has in UTF-8. */
export function utf8Length(text: string): number {
  if (!isText(text)) throw notText(text);
  if (text.length > SHORT_TEXT && !BEYOND_ASCII.test(text)) return text.length;
  let length = 0;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) length += 1;
    else if (unit < 0x800) length += 2;
    else if (isPair(text, i)) {
      length += 4;
      i++;
    } else length += isEscapedByte(unit) ? 1 : 3;
  }
  return length;
}

/** `text` in UTF-8. The inverse of {@link decodeUtf8}. */
export function encodeUtf8(text: string): Uint8Array {
  const bytes = new Uint8Array(utf8Length(text));
  writeUtf8(text, bytes, 0);
  return bytes;
}

/** Writes `text` into `bytes`, which must have room for it. Returns where it ends. */
function writeUtf8(text: string, bytes: Uint8Array, start: number): number {
  let at = start;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) {
      bytes[at++] = unit;
    } else if (unit < 0x800) {
      bytes[at++] = 0xc0 | (unit >> 6);
      bytes[at++] = 0x80 | (unit & 0x3f);
    } else if (isPair(text, i)) {
      const point = text.codePointAt(i++) ?? 0;
      bytes[at++] = 0xf0 | (point >> 18);
      bytes[at++] = 0x80 | ((point >> 12) & 0x3f);
      bytes[at++] = 0x80 | ((point >> 6) & 0x3f);
      bytes[at++] = 0x80 | (point & 0x3f);
    } else if (isEscapedByte(unit)) {
      bytes[at++] = unit & 0xff;
    } else {
      const point = isSurrogate(unit) ? 0xfffd : unit;
      bytes[at++] = 0xe0 | (point >> 12);
      bytes[at++] = 0x80 | ((point >> 6) & 0x3f);
      bytes[at++] = 0x80 | (point & 0x3f);
    }
  }
  return at;
}

/**
 * Decodes a Go string, which can have any bytes. Those that are not UTF-8 become lone surrogates (0xDC00 + byte), so that
 * different bytes never make the same string, and {@link encodeUtf8} gives them back.
 */
export function decodeUtf8(bytes: Uint8Array): string {
  try {
    return strictDecoder.decode(bytes);
  } catch (_notUtf8) {
    if (!ArrayBuffer.isView(bytes)) {
      throw new TypeError(`decodeUtf8: the input is of type ${typeof bytes}; pass a Uint8Array`);
    }
    return decodeEscaped(bytes);
  }
}

/** As {@link decodeUtf8}, for a part of `bytes`. Short ASCII, as in most names, avoids the call of a TextDecoder. */
export function decodeUtf8Range(bytes: Uint8Array, start: number, end: number): string {
  if (end - start > MAX_SHORT_BYTES) return decodeUtf8(bytes.subarray(start, end));
  const codes = new Array<number>(end - start);
  for (let i = start; i < end; i++) {
    const byte = bytes[i] as number;
    if (byte > 0x7f) return decodeUtf8(bytes.subarray(start, end));
    codes[i - start] = byte;
  }
  return String.fromCharCode(...codes);
}

/** Whether the bytes from `start` to `end` are the same as `text`, and all of them are ASCII. */
export function isAscii(bytes: Uint8Array, start: number, end: number, text: string): boolean {
  if (text.length !== end - start) return false;
  // Backwards, because names of one kind mostly differ at their ends.
  for (let i = end - 1; i >= start; i--) {
    const byte = bytes[i] ?? 0;
    if (byte > 0x7f || text.charCodeAt(i - start) !== byte) return false;
  }
  return true;
}

function isText(value: unknown): boolean {
  return typeof value === 'string' || value instanceof String;
}

function notText(value: unknown): TypeError {
  return new TypeError(`a value of type ${typeof value} has no UTF-8; pass a string`);
}

function decodeEscaped(bytes: Uint8Array): string {
  let text = '';
  let at = 0;
  while (at < bytes.length) {
    const length = sequenceLength(bytes, at);
    if (length === 0) text += String.fromCharCode(0xdc00 | (bytes[at] ?? 0));
    else text += strictDecoder.decode(bytes.subarray(at, at + length));
    at += Math.max(1, length);
  }
  return text;
}

/** The length of the character at `at`, or 0 when the bytes there are not UTF-8. */
function sequenceLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at] ?? 0;
  const length =
    first < 0x80
      ? 1
      : first < 0xc2
        ? 0
        : first < 0xe0
          ? 2
          : first < 0xf0
            ? 3
            : first < 0xf5
              ? 4
              : 0;
  if (at + length > bytes.length) return 0;
  const second = bytes[at + 1] ?? 0;
  if (first === 0xe0 && second < 0xa0) return 0;
  if (first === 0xed && second > 0x9f) return 0;
  if (first === 0xf0 && second < 0x90) return 0;
  if (first === 0xf4 && second > 0x8f) return 0;
  for (let i = 1; i < length; i++) {
    if (((bytes[at + i] ?? 0) & 0xc0) !== 0x80) return 0;
  }
  return length;
}

function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let i = 0; i < shared; i++) {
    const difference = (a[i] ?? 0) - (b[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

function isSurrogate(unit: number): boolean {
  return (unit & 0xf800) === 0xd800;
}

function isEscapedByte(unit: number): boolean {
  return unit >= 0xdc80 && unit <= 0xdcff;
}

function isPair(text: string, at: number): boolean {
  if ((text.charCodeAt(at) & 0xfc00) !== 0xd800) return false;
  return at + 1 < text.length && (text.charCodeAt(at + 1) & 0xfc00) === 0xdc00;
}
