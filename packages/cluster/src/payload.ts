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

/** Writes a value as MessagePack, behind `head`. @throws {MessageDataError} */
export function encodeValue(
  value: unknown,
  head: Uint8Array,
  allocate: (length: number) => Uint8Array = (length) => new Uint8Array(length),
): Uint8Array {
  let packed: Uint8Array;
  try {
    packed = encoder.encodeSharedRef(sendable(value, 0));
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
 * Applies `toJSON`, and refuses what the encoder would lose silently. Copies only the parts that change.
 * @throws {TypeError}
 */
function sendable(value: unknown, depth: number): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (depth > MAX_DEPTH) {
    throw new TypeError(`it is circular, or nested more than ${MAX_DEPTH} levels deep`);
  }
  if (ArrayBuffer.isView(value)) return value;
  if ('toJSON' in value && typeof value.toJSON === 'function') {
    if (types.isDate(value)) return sendableDate(value);
    const json: unknown = value.toJSON();
    if (json !== value) return sendable(json, depth + 1);
  }
  if (!Array.isArray(value)) return sendableObject(value as Record<string, unknown>, depth);
  let copy: unknown[] | undefined;
  for (let at = 0; at < value.length; at += 1) {
    const item: unknown = value[at];
    const sent = typeof item === 'object' ? sendable(item, depth + 1) : item;
    if (Object.is(sent, item)) continue;
    copy ??= [...value];
    copy[at] = sent;
  }
  return copy ?? value;
}

function sendableDate(date: Date): Date {
  if (Number.isNaN(date.getTime())) throw new TypeError('it holds an invalid Date');
  // The encoder does not recognise a Date of another realm, as under Jest.
  return new Date(date.getTime());
}

function sendableObject(value: Record<string, unknown>, depth: number): unknown {
  const keys = Object.keys(value);
  if (keys.length === 0) {
    if (types.isAnyArrayBuffer(value)) return new Uint8Array(value);
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === null || Object.getPrototypeOf(prototype) === null) return value;
    throw new TypeError(
      `an instance of ${value.constructor?.name} would arrive as {}; send an array or a plain object, or give it a toJSON method`,
    );
  }
  let copy: Record<string, unknown> | undefined;
  for (const key of keys) {
    // Receivers refuse it, because setting it can change the prototype of an object.
    if (key === '__proto__') throw new TypeError('The key __proto__ is not allowed');
    const field = value[key];
    const sent = sendable(field, depth + 1);
    if (Object.is(sent, field)) continue;
    copy ??= { ...value };
    copy[key] = sent;
  }
  return copy ?? value;
}
