import { errorCode, errorMessage } from './errors.ts';

const NOT_UTF8 = 'the file is not UTF-8; save it as UTF-8';

/** The text of a file, without its byte order mark. @throws {TypeError} for another encoding than UTF-8 */
export function decodeText(bytes: Uint8Array): string {
  // UTF-16 without a byte order mark can be valid UTF-8.
  if (bytes.includes(0)) throw new TypeError(NOT_UTF8);
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch (_invalid) {
    throw new TypeError(NOT_UTF8);
  }
}

/** Why a file could not be read or decoded, without its path, which may be a secret that was pasted in its place. */
export function readFault(error: unknown): string {
  return errorMessage(error).includes(NOT_UTF8) ? NOT_UTF8 : (errorCode(error) ?? 'not text');
}
