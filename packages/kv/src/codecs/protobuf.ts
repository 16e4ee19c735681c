import { errorMessage, MlError, warnUnknownOptions } from '@ml/runtime';
import { snappyDecode, snappyEncode } from '@ml/wire';
import { CodecError } from '../errors.ts';
import type { Codec } from './codec.ts';

/** Largest value that codecs accept by default, in bytes before compression. K-26 */
export const DEFAULT_MAX_VALUE_BYTES: number = 64 * 1024 * 1024;

/** @throws {CodecError} when an encoded value is longer than `maxBytes` */
export function checkSize(codecId: string, bytes: Uint8Array, maxBytes: number): void {
  if (bytes.length <= maxBytes) return;
  throw new CodecError(codecId, `the value takes ${bytes.length} bytes; the limit is ${maxBytes}`);
}

export interface ProtobufCodecOptions<T> {
  readonly id: string;
  /** Encodes a value as a protobuf message. */
  encode(value: T): Uint8Array;
  /** Decodes a value from a protobuf message. An error that it throws becomes the cause of a {@link CodecError}. */
  decode(message: Uint8Array): T;
  /** Larger messages are refused, both when writing and when reading. Default 64 MiB. */
  readonly maxValueBytes?: number;
}

/** A codec that writes protobuf messages and compresses them with snappy. As `codec.NewProtoCodec` in dskit. K-3 */
export function protobufCodec<T>(options: ProtobufCodecOptions<T>): Codec<T> {
  warnUnknownOptions('protobufCodec', options, {
    id: true,
    encode: true,
    decode: true,
    maxValueBytes: true,
  });
  const { id, maxValueBytes = DEFAULT_MAX_VALUE_BYTES } = options;
  return {
    id,
    encode: (value) => {
      const message = options.encode(value);
      checkSize(id, message, maxValueBytes);
      return snappyEncode(message);
    },
    decode: (bytes) => {
      try {
        return options.decode(snappyDecode(bytes, { maxBytes: maxValueBytes }));
      } catch (error) {
        if (MlError.is(error, 'ML_KV_CODEC')) throw error;
        const why = errorMessage(error);
        throw new CodecError(id, `not a value of this type: ${why}`, { cause: error });
      }
    },
  };
}
