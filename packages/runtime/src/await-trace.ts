const MAX_FRAMES = 200;

let lastNumber = 0;

/**
 * Tells whether the running code was called, or is awaited, by one callback. It reads the async stack trace, which lists
 * exactly those callers. `AsyncLocalStorage` would also count work that the callback has merely started, and on Node 20 it
 * slows every promise of the process. For the other `@ml` packages.
 */
export class AwaitTrace {
  readonly #frameName: string;

  constructor() {
    lastNumber += 1;
    this.#frameName = `callback_${lastNumber}_of_ml`;
  }

  run(callback: () => unknown): Promise<unknown> {
    const frame = async (): Promise<unknown> => await callback();
    return Object.defineProperty(frame, 'name', { value: this.#frameName })();
  }

  /** @param stack of {@link AwaitTrace.awaiting}. Default: that of this call. */
  isInside(stack: string = currentStack()): boolean {
    return stack.includes(this.#frameName);
  }

  /** Settles as `promise` does. Meanwhile `inspect` gets a stack of the functions that await the result. */
  static async awaiting<T>(promise: Promise<T>, inspect: (stack: string) => void): Promise<T> {
    // After one microtask, a caller that does not await is off the stack. One that returns the promise needs a second to adopt it.
    await Promise.resolve();
    await Promise.resolve();
    inspect(currentStack());
    return await promise;
  }
}

function currentStack(): string {
  const limit: unknown = Reflect.get(Error, 'stackTraceLimit');
  const trace: { stack?: unknown } = {};
  // Reflect does not throw where the built-ins are frozen.
  Reflect.set(Error, 'stackTraceLimit', MAX_FRAMES);
  Reflect.get(Error, 'captureStackTrace')?.(trace);
  Reflect.set(Error, 'stackTraceLimit', limit);
  return String(trace.stack);
}
