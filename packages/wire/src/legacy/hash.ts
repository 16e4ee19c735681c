import { toBytes } from '../bytes.ts';
import { continueCrc32 } from '../crc32.ts';
import { OFFSET, PRIME } from '../fnv.ts';

export { OFFSET as FNV_OFFSET_32 } from '../fnv.ts';
export { md5 } from '../md5.ts';

/** @deprecated Use `crc32` of `@ml/wire`. */
export function crc32(bytes: Uint8Array, previous = 0): number {
  return continueCrc32(toBytes(bytes, 'crc32: the input'), previous);
}

/** @deprecated Use `fnv1` of `@ml/wire`. */
export function fnv1(bytes: Uint8Array, hash: number = OFFSET): number {
  return bytes.reduce((sum, byte) => Math.imul(sum, PRIME) ^ byte, hash) >>> 0;
}

/** @deprecated Use `fnv1a` of `@ml/wire`. */
export function fnv1a(bytes: Uint8Array, hash: number = OFFSET): number {
  return bytes.reduce((sum, byte) => Math.imul(sum ^ byte, PRIME), hash) >>> 0;
}
