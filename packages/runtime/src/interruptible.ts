import { onAbort } from './abort.ts';
import { AbortedError } from './errors.ts';
import type { ReadOptions } from './readers.ts';

/** One reason for all, so that an iterator which another one reads also ends without an error. */
const READER_LEFT = new AbortedError('reading');

/**
 * Makes `return()` and `throw()` of an async generator take effect at once. A plain generator queues them behind a pending
 * `next()`, which may wait forever. Here that `next()` resolves as done.
 * @param open is called by the first `next()`, with the options and another signal, which must end each of its waits.
 */
export function interruptible<T, Options extends ReadOptions>(
  options: Options | undefined,
  open: (options: Options) => AsyncIterable<T>,
): AsyncGenerator<T, void> {
  const stop = new AbortController();
  async function* read(): AsyncGenerator<T, void> {
    using _link = onAbort(options?.signal, ({ reason }) => stop.abort(reason));
    try {
      // Anything but an object is a caller's mistake, which `open` reports.
      const isObject = options === undefined || typeof options === 'object';
      // The cast: no option of a reader is required.
      yield* open(isObject ? ({ ...options, signal: stop.signal } as Options) : options);
    } catch (error) {
      if (stop.signal.reason !== READER_LEFT) throw error;
    }
  }
  const generator = read();
  const finish = generator.return.bind(generator);
  generator.return = (value) => {
    stop.abort(READER_LEFT);
    return finish(value);
  };
  generator.throw = async (error) => {
    await generator.return();
    throw error;
  };
  return generator;
}
