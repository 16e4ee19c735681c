import { Buffer } from 'node:buffer';
import { types } from 'node:util';
import { ValueScanner } from '@ml/gossip/wire';
import { errorMessage } from '@ml/runtime';
import { Decoder, Encoder } from '@msgpack/msgpack';
import { MessageDataError } from './errors.ts';

/** The deepest nesting that the encoder accepts. */
const MAX_DEPTH = 100;

const encoder = new Encoder({ ignoreUndefined: true });
const decoder = new Decoder();

/** Is told of each part of a value that does not survive encoding: `an instance of Map arrives as {}`. */
export type OnLoss = (loss: string) => void;

/**
 * Writes a value as MessagePack, behind `head`. Without `onLoss`, a value that would lose data is refused.
 * @throws {MessageDataError}
 */
export function encodeValue(
  value: unknown,
  head: Uint8Array,
  onLoss: OnLoss = refuse,
  allocate: (length: number) => Uint8Array = (length) => new Uint8Array(length),
): Uint8Array {
  let packed: Uint8Array;
  try {
    packed = encoder.encodeSharedRef(sendable(value, 0, onLoss));
  } catch (error) {
    const reason = errorMessage(error);
    throw new MessageDataError(`the data cannot be sent: ${reason}`, { cause: error });
  }
  const bytes = allocate(head.length + packed.length);
  bytes.set(head);
  bytes.set(packed, head.length);
  return bytes;
}

/**
 * Reads a value of another process. It is a copy, so that a program which keeps a part of it does not keep all that came
 * with it. The value is scanned first: a few bytes could announce an array that fills the memory.
 * @throws {Error} when the bytes are no value
 */
export function decodeValue(bytes: Uint8Array): unknown {
  const isComplete = new ValueScanner(0, bytes.length).advance(bytes, bytes.length);
  if (!isComplete) throw new RangeError('the value is truncated');
  return decoder.decode(Buffer.from(bytes));
}

/**
 * Applies `toJSON`, and reports what the encoder would lose silently. Copies only the parts that change.
 * @throws {TypeError}
 */
function sendable(value: unknown, depth: number, onLoss: OnLoss): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (depth > MAX_DEPTH) {
    throw new TypeError(`it is circular, or nested more than ${MAX_DEPTH} levels deep`);
  }
  if (ArrayBuffer.isView(value)) return value;
  if ('toJSON' in value && typeof value.toJSON === 'function') {
    if (types.isDate(value)) return sendableDate(value, onLoss);
    const json: unknown = value.toJSON();
    if (json !== value) return sendable(json, depth + 1, onLoss);
  }
  if (!Array.isArray(value)) return sendableObject(value as Record<string, unknown>, depth, onLoss);
  let copy: unknown[] | undefined;
  for (let at = 0; at < value.length; at += 1) {
    const item: unknown = value[at];
    const sent = typeof item === 'object' ? sendable(item, depth + 1, onLoss) : item;
    if (Object.is(sent, item)) continue;
    copy ??= [...value];
    copy[at] = sent;
  }
  return copy ?? value;
}

function sendableDate(date: Date, onLoss: OnLoss): Date {
  if (Number.isNaN(date.getTime())) onLoss('an invalid Date arrives as 1970');
  // The encoder does not recognise a Date of another realm, as under Jest.
  return new Date(date.getTime());
}

function sendableObject(value: Record<string, unknown>, depth: number, onLoss: OnLoss): unknown {
  const keys = Object.keys(value);
  if (!isPlain(value)) {
    if (types.isAnyArrayBuffer(value)) return new Uint8Array(value);
    if (hasHiddenData(value, keys)) {
      onLoss(`an instance of ${value.constructor?.name} arrives without its contents`);
    }
  }
  let copy: Record<string, unknown> | undefined;
  for (const key of keys) {
    // Receivers refuse it, because setting it can change the prototype of an object.
    if (key === '__proto__') throw new TypeError('The key __proto__ is not allowed');
    const field = value[key];
    const sent = sendable(field, depth + 1, onLoss);
    if (Object.is(sent, field)) continue;
    copy ??= { ...value };
    copy[key] = sent;
  }
  return copy ?? value;
}

/** Compares prototypes by depth, because under Jest plain objects come from another realm. */
function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return (
    prototype === Object.prototype ||
    prototype === null ||
    Object.getPrototypeOf(prototype) === null
  );
}

/** Whether an instance keeps data outside its enumerable properties, which are all that the encoder writes. */
function hasHiddenData(value: object, keys: readonly string[]): boolean {
  if (types.isMap(value) || types.isSet(value)) return value.size > 0;
  return keys.length === 0 || types.isNativeError(value);
}

function refuse(loss: string): never {
  throw new TypeError(`${loss}; use an array or a plain object, or give it a toJSON method`);
}
