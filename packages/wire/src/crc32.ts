import { toBytes } from './bytes.ts';
import { NATIVE_FROM_BYTES, nativeCrc32 } from './node-native.ts';

const POLYNOMIAL = 0xedb88320;

/** Eight tables in a row: entry 256·k + b is the checksum of byte b followed by k zero bytes. */
const TABLES: Uint32Array = makeTables();

/** The CRC-32 checksum of `bytes` (IEEE 802.3, as in zlib), unsigned. */
export function crc32(bytes: Uint8Array): number {
  const input = toBytes(bytes, 'crc32: the input');
  const native = input.length >= NATIVE_FROM_BYTES ? nativeCrc32(input) : undefined;
  return native ?? continueCrc32(input, 0);
}

/** The checksum of earlier bytes, whose checksum is `previous`, followed by `bytes`. Takes eight bytes at a time. */
export function continueCrc32(bytes: Uint8Array, previous: number): number {
  const t = TABLES;
  const { length } = bytes;
  let crc = ~previous;
  let at = 0;
  for (; at + 8 <= length; at += 8) {
    const low =
      crc ^
      ((bytes[at] ?? 0) |
        ((bytes[at + 1] ?? 0) << 8) |
        ((bytes[at + 2] ?? 0) << 16) |
        ((bytes[at + 3] ?? 0) << 24));
    crc =
      (t[1792 + (low & 255)] ?? 0) ^
      (t[1536 + ((low >>> 8) & 255)] ?? 0) ^
      (t[1280 + ((low >>> 16) & 255)] ?? 0) ^
      (t[1024 + (low >>> 24)] ?? 0) ^
      (t[768 + (bytes[at + 4] ?? 0)] ?? 0) ^
      (t[512 + (bytes[at + 5] ?? 0)] ?? 0) ^
      (t[256 + (bytes[at + 6] ?? 0)] ?? 0) ^
      (t[bytes[at + 7] ?? 0] ?? 0);
  }
  for (; at < length; at++) crc = (t[(crc ^ (bytes[at] ?? 0)) & 255] ?? 0) ^ (crc >>> 8);
  return ~crc >>> 0;
}

function makeTables(): Uint32Array {
  const tables = new Uint32Array(8 * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
    tables[byte] = crc;
  }
  for (let entry = 256; entry < tables.length; entry++) {
    const before = tables[entry - 256] ?? 0;
    tables[entry] = (before >>> 8) ^ (tables[before & 255] ?? 0);
  }
  return tables;
}
