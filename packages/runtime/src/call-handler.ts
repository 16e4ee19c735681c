/**
 * Calls a user's handler, and passes what it throws or rejects with to `onError`. TypeScript accepts an async function
 * for a `void` callback, and its unhandled rejection would end the process.
 * @returns the handler's result, or that of `onError` if it threw
 */
export function callHandler<T>(handler: () => T, onError: (error: unknown) => T): T {
  try {
    const result = handler();
    if (isThenable(result)) result.then(undefined, onError);
    return result;
  } catch (error) {
    return onError(error);
  }
}

/** Whether `await` would wait for `value`. Not `instanceof Promise`: under Jest, promises come from several realms. */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === 'function';
}
