import { utf8Length } from '@ml/wire/internal';
import { InvalidKeyError } from '../errors.ts';

/** Longest key that is accepted, in bytes of UTF-8. dskit has no limit. K-7 */
export const MAX_KEY_BYTES = 4096;

/** Checks a key that a program wants to write. @throws {InvalidKeyError} */
export function checkKey(key: string): void {
  if (key === '') throw new InvalidKeyError(key, 'is empty; use at least one character');
  if (!key.isWellFormed()) {
    throw new InvalidKeyError(key, 'has no UTF-8 form, because it holds a lone surrogate');
  }
  const length = utf8Length(key);
  if (length > MAX_KEY_BYTES) {
    throw new InvalidKeyError(key, `is ${length} bytes long; the limit is ${MAX_KEY_BYTES}`);
  }
}
