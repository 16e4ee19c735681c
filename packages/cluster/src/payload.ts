import { Buffer } from 'node:buffer';
import { ValueScanner } from '@ml/gossip/wire';
import { errorMessage } from '@ml/runtime';
import { Decoder, Encoder } from '@msgpack/msgpack';
import { MessageDataError } from './errors.ts';

/** A key that receivers refuse: in JavaScript, setting it can change the prototype of an object. */
const FORBIDDEN_KEY = '__proto__';

const encoder = new Encoder({ ignoreUndefined: true });
const decoder = new Decoder();

/** Writes a value as MessagePack, behind `head`. @throws {MessageDataError} */
export function encodeValue(value: unknown, head: Uint8Array): Uint8Array {
  let packed: Uint8Array;
  try {
    packed = encoder.encodeSharedRef(value);
    // As a text it is allowed, and only as a key it is not. To find out which it is, the value is read again.
    if (Buffer.from(packed.buffer, packed.byteOffset, packed.length).includes(FORBIDDEN_KEY)) {
      decoder.decode(packed);
    }
  } catch (error) {
    const reason = errorMessage(error);
    throw new MessageDataError(`the data cannot be sent: ${reason}`, { cause: error });
  }
  const bytes = new Uint8Array(head.length + packed.length);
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
  if (!isComplete) throw new RangeError('the value is cut short');
  return decoder.decode(Buffer.from(bytes));
}
