import { Readers, type ReadOptions } from './readers.ts';

/**
 * A value that changes over time, to be read with `for await`. A reader starts with the current value. If it is slow, it
 * misses values but gets the newest one. There can be any number of readers.
 */
export class Latest<T> implements AsyncIterable<T> {
  readonly #readers = new Readers();
  #version = 0;
  #newest: IteratorYieldResult<T> | undefined;

  /** The newest value. */
  get current(): T | undefined {
    return this.#newest?.value;
  }

  /** Sets the value. Does nothing if closed. */
  set(value: T): void {
    if (this.#readers.closed) return;
    this.#newest = { done: false, value };
    this.#version++;
    this.#readers.wake();
  }

  /** Ends the loops of all readers, after the newest value. */
  close(): void {
    this.#readers.close();
  }

  /** Ends the loops of all readers as {@link close} does, but they throw `error`. */
  fail(error: unknown): void {
    this.#readers.fail(error);
  }

  /** Whether it was closed or has failed. */
  get closed(): boolean {
    return this.#readers.closed;
  }

  /** A new reader. */
  values(options: ReadOptions = {}): AsyncIterableIterator<T> {
    let seen = 0;
    const take = (): IteratorYieldResult<T> | undefined => {
      if (this.#version === seen) return undefined;
      seen = this.#version;
      return this.#newest;
    };
    return this.#readers.read(take, options);
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<T> {
    return this.values();
  }
}
