import { runInThisContext } from 'node:vm';

/**
 * The globals of Node's main realm, in which programs run. Jest runs this module in another realm, whose `Error` a program
 * would not recognise and whose `process` is a copy.
 */
export const realm: typeof globalThis = runInThisContext('globalThis');

/** An error as Node reports a failed system call. */
export function systemError(code: string, message: string, fields: object = {}): Error {
  return Object.assign(new realm.Error(message), { code }, fields);
}
