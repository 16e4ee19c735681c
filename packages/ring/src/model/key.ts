import { fnv1aOfText } from '@ml/wire/internal';

/** The key of a string in the ring: the 32-bit FNV-1a hash of its UTF-8 bytes. Most rings of dskit hash tenants like this. */
export function hashKey(text: string): number {
  return fnv1aOfText(text);
}

/** The key of a ring that `joinRing()` was given only a name for. */
export function defaultKeyOf(name: string): string {
  return `collectors/${name}-ring`;
}
