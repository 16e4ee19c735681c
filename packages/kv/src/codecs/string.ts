import { CodecError } from '../errors.ts';
import type { Codec } from './codec.ts';

const ID = 'string';
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Strings as plain UTF-8, for tests and the in-memory store. As `codec.String` in dskit. */
export const stringCodec: Codec<string> = {
  id: ID,
  encode: (value) => encoder.encode(value),
  decode: (bytes) => {
    try {
      return decoder.decode(bytes);
    } catch (error) {
      throw new CodecError(ID, 'the bytes are not UTF-8', { cause: error });
    }
  },
};
