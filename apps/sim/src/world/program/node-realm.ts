import { runInThisContext } from 'node:vm';

/**
 * The globals of Node's main realm, in which Node's own modules run. Jest runs this module in another realm, whose `process`
 * is a copy.
 */
export const realm: typeof globalThis = runInThisContext('globalThis');

/** An error as Node reports a failed system call. */
export function systemError(code: string, message: string, fields: object = {}): Error {
  return Object.assign(new realm.Error(message), { code }, fields);
}

const PURE =
  /^(assert|async_hooks|buffer|constants|diagnostics_channel|events|path|punycode|querystring|readline|stream|string_decoder|url|util|v8|vm)(\/|$)/;

/** Node's own `require`, also under Jest. It loads the compilers and the file system only when a program needs them. */
export const realRequire: NodeJS.Require = realm.process
  .getBuiltinModule('node:module')
  .createRequire(import.meta.url);

/** Whether a module of Node neither does I/O nor tells the time, so that programs get the real one. */
export function isPureModule(name: string): boolean {
  return PURE.test(name);
}

/** A real module of Node. */
export function realModule(name: string): Record<string, unknown> {
  return realRequire(`node:${name}`);
}
