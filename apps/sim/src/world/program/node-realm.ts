import { createRequire } from 'node:module';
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

const PURE =
  /^(assert|async_hooks|buffer|constants|diagnostics_channel|events|path|punycode|querystring|readline|stream|string_decoder|url|util|v8|vm)(\/|$)/;
const load = createRequire(import.meta.url);

/** Whether a module of Node neither does I/O nor tells the time, so that programs get the real one. */
export function isPureModule(name: string): boolean {
  return PURE.test(name);
}

/** A real module of Node. */
export function realModule(name: string): Record<string, unknown> {
  return load(`node:${name}`);
}
