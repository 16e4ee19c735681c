import { isEqual } from '../../encoding/equal.ts';
import { textBytes } from '../../encoding/msgpack/writer.ts';
import { decodeValue, encodeValue } from '../../encoding/payload.ts';

/** An entry has to fit into a message of 16 MiB, with its key and its completion records. */
export const MAX_VALUE_BYTES = 16_000_000;
const NO_HEAD = new Uint8Array();

/** A stored value. Anything but a string or a number is stored as MessagePack. */
export type Value = string | number | Uint8Array;

/** A value that the caller cannot change any more. @throws {MessageDataError} */
export function toStored(value: unknown): Value {
  return typeof value === 'string' || typeof value === 'number'
    ? value
    : encodeValue(value, NO_HEAD);
}

export function fromStored(stored: unknown): unknown {
  return stored instanceof Uint8Array ? decodeValue(stored) : stored;
}

/** Its size in a message. */
export function valueBytes(value: Value | undefined): number {
  if (typeof value === 'string') return textBytes(value);
  return typeof value === 'object' ? value.length : 0;
}

/** Copies received bytes, which would otherwise keep their whole message in memory. */
export function detached(value: Value): Value {
  return typeof value === 'object' && value.length < value.buffer.byteLength
    ? new Uint8Array(value)
    : value;
}

/** Deep equality. Equal objects have other bytes if their properties are in another order. */
export function isSameValue(one: Value | undefined, other: Value | undefined): boolean {
  if (isEqual(one, other)) return true;
  if (one === undefined || other === undefined) return false;
  if (typeof one === 'object' && typeof other === 'object' && one.length !== other.length)
    return false;
  // MessagePack bytes can also hold a string or a number, if `toJSON` has returned one.
  return isEqual(fromStored(one), fromStored(other));
}
