import { errorMessage, MlError, synchronous } from '@ml/runtime';
import { checkOptions, optionRules } from '@ml/runtime/internal';
import { snappyDecode, snappyEncode } from '@ml/wire';
import { sameBytes } from '@ml/wire/internal';
import { CodecError } from '../errors.ts';
import type { Codec } from './codec.ts';

/** Largest value that codecs accept by default, in bytes before compression. K-26 */
export const DEFAULT_MAX_VALUE_BYTES: number = 64 * 1024 * 1024;

/** @throws {CodecError} when an encoded value is longer than `maxBytes` */
export function checkSize(codecId: string, bytes: Uint8Array, maxBytes: number): void {
  if (bytes.length <= maxBytes) return;
  throw new CodecError(codecId, `the value takes ${bytes.length} bytes; the limit is ${maxBytes}`);
}

/** Options of {@link protobufCodec}. */
export interface ProtobufCodecOptions<T> {
  readonly id: string;
  /** Encodes a value as a protobuf message. */
  encode(value: T): Uint8Array;
  /** Decodes a value from a protobuf message. An error that it throws becomes the cause of a {@link CodecError}. */
  decode(message: Uint8Array): T;
  /** Larger messages are refused, both when writing and when reading. Default 64 MiB. */
  readonly maxValueBytes?: number;
  /** As {@link Codec.skipUnchanged}. */
  readonly skipUnchanged?: boolean;
}

/**
 * A codec that writes protobuf messages and compresses them with snappy. As `codec.NewProtoCodec` in dskit.
 *
 * A value that came from `decode` is relayed as the original message, including the fields that this member's schema
 * lacks. A new value that `merge` builds from parts of two has no original message, so it loses such fields unless your
 * type keeps the encoded bytes of each part.
 */
export function protobufCodec<T>(options: ProtobufCodecOptions<T>): Codec<T> {
  checkOptions('protobufCodec', options, {
    id: true,
    encode: true,
    decode: true,
    maxValueBytes: true,
    skipUnchanged: optionRules.boolean,
  });
  const { id, maxValueBytes = DEFAULT_MAX_VALUE_BYTES } = options;
  const encode = (value: T): Uint8Array => synchronous(options.encode(value), 'encode()');
  const decode = (message: Uint8Array): T => synchronous(options.decode(message), 'decode()');
  const received = new WeakMap<object, Uint8Array>();
  const messageOf = (value: T): Uint8Array => {
    const encoded = encode(value);
    const original = received.get(Object(value));
    if (original === undefined || sameBytes(original, encoded)) return encoded;
    // The original bytes are preferred, because they have the fields that our schema lacks. But the program may have
    // modified the value since it was decoded. So the original is used only if decoding and encoding it again gives the
    // same bytes as the value does now.
    return sameBytes(encode(decode(original)), encoded) ? original : encoded;
  };
  return {
    id,
    skipUnchanged: options.skipUnchanged === true,
    encode: (value) => {
      const message = messageOf(value);
      checkSize(id, message, maxValueBytes);
      return snappyEncode(message);
    },
    decode: (bytes) => {
      try {
        const message = snappyDecode(bytes, { maxBytes: maxValueBytes });
        const value = decode(message);
        received.set(Object(value), message);
        return value;
      } catch (error) {
        if (MlError.is(error, 'ML_KV_CODEC')) throw error;
        const why = errorMessage(error);
        throw new CodecError(id, `not a value of this type: ${why}`, { cause: error });
      }
    },
  };
}
