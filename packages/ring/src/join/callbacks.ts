import { AwaitTrace, Deferred, type Logger } from '@ml/runtime';

/**
 * The running tasks and `flush` of an instance, which its leave waits for. One that awaits the leave itself would deadlock,
 * so it counts as ended from then on.
 */
export class Callbacks {
  readonly #running = new Map<AwaitTrace, Deferred<void>>();
  readonly #log: Logger;

  constructor(log: Logger) {
    this.#log = log;
  }

  /** What is no function is returned as it is, for the check of the options to report. */
  track<A extends unknown[]>(callback: (...args: A) => unknown): (...args: A) => Promise<void> {
    if (typeof callback !== 'function') return callback;
    return (...args) => {
      const trace = new AwaitTrace();
      const ended = new Deferred<void>();
      this.#running.set(trace, ended);
      trace
        .run(() => callback(...args))
        .then(
          () => this.#end(trace),
          (err: unknown) => {
            if (this.#running.delete(trace)) ended.reject(err);
            else
              this.#log.error({ err }, 'a task or flush() failed after it had awaited the leave');
          },
        );
      return ended.promise;
    };
  }

  /** @param stack of a caller that awaits the leave */
  onAwaited(stack: string): void {
    for (const trace of this.#running.keys()) if (trace.isInside(stack)) this.#end(trace);
  }

  /** Wraps a promise that waits for the callbacks, so that they can await it. */
  waitFor(leaving: Promise<void>): Promise<void> {
    return AwaitTrace.awaiting(leaving, (stack) => this.onAwaited(stack));
  }

  #end(trace: AwaitTrace): void {
    this.#running.get(trace)?.resolve();
    this.#running.delete(trace);
  }
}
