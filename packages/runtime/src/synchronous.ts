import { isThenable } from './call-handler.ts';

/**
 * Returns the result of a program's callback that must be synchronous. A promise is refused, and its rejection is
 * handled, so that it does not end the process.
 * @param what names the callback: "the update function of cas()"
 * @throws {TypeError} if `result` is a promise
 */
export function synchronous<T>(result: T, what: string): T {
  if (!isThenable(result)) return result;
  Promise.resolve(result).catch((_supersededByTheTypeError) => {});
  throw new TypeError(`${what} returned a promise; it must be synchronous, so remove "async"`);
}
