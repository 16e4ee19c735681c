const MAX_FRAMES = 200;
/** By then a caller that does not await is off the stack, as is one whose race an abort has won. A fake timer would never fire. */
const SETTLING_MICROTASKS = 50;

let lastNumber = 0;

/**
 * Tells whether the running code was called, or is awaited, by one callback. It reads the async stack trace, which lists
 * exactly those callers. `AsyncLocalStorage` would also count work that the callback has merely started.
 *
 * Give it no further use: it finds nothing on Bun, or if the promise is shared, awaited later or hidden behind a callback.
 */
export class AwaitTrace {
  readonly id: number;

  constructor() {
    lastNumber += 1;
    this.id = lastNumber;
  }

  run(callback: () => unknown): Promise<unknown> {
    const frame = async (): Promise<unknown> => await callback();
    return Object.defineProperty(frame, 'name', { value: `callback_${this.id}_of_ml` })();
  }

  isInside(): boolean {
    return AwaitTrace.callersIn(currentStack()).some(({ id }) => id === this.id);
  }

  /** The traces in a stack of {@link AwaitTrace.awaiting}. `hasBranches`: it waits in `Promise.all()` or the like, beside other work. */
  static callersIn(stack: string): { id: number; hasBranches: boolean }[] {
    return Array.from(stack.matchAll(/callback_(\d+)_of_ml/g), ({ 1: id, index }) => ({
      id: Number(id),
      hasBranches: /Promise\.(all|any)/.test(stack.slice(0, index)),
    }));
  }

  /** Settles as `promise` does. Meanwhile `inspect` gets a stack of the functions that await the result. */
  static async awaiting<T>(promise: Promise<T>, inspect: (stack: string) => void): Promise<T> {
    for (let turn = 0; turn < SETTLING_MICROTASKS; turn++) await Promise.resolve();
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
