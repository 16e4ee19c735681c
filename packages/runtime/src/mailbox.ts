import { assert } from './errors.ts';
import { checkOptions } from './options.ts';
import { Readers, type ReadOptions } from './readers.ts';

/** Options of {@link Mailbox}. */
export interface MailboxOptions<T> {
  /** How many items can be queued, at least 1. */
  readonly capacity: number;
  /** Makes an item that tells the reader how many items were dropped at this place. Default: the reader is not told. */
  readonly gap?: (dropped: number) => T;
}

/**
 * A bounded queue, to be read with `for await`. While it is full, new items are dropped. With several readers, each item
 * goes to one of them.
 */
export class Mailbox<T> implements AsyncIterable<T> {
  readonly #capacity: number;
  readonly #gap: ((dropped: number) => T) | undefined;
  readonly #items: IteratorYieldResult<T>[] = [];
  readonly #readers = new Readers();
  /** How many were dropped since the last item that was added. */
  #droppedHere = 0;
  #dropped = 0;

  constructor(options: MailboxOptions<T>) {
    checkOptions('Mailbox', options, { capacity: true, gap: true });
    const { capacity, gap } = options;
    assert(Number.isInteger(capacity) && capacity >= 1, `the capacity cannot be ${capacity}`);
    this.#capacity = capacity;
    this.#gap = gap;
  }

  /** Queued items. */
  get length(): number {
    return this.#items.length;
  }

  /** Items dropped so far. */
  get dropped(): number {
    return this.#dropped;
  }

  /** Adds an item. False if it was dropped because the mailbox is full, or if the mailbox is closed. */
  push(item: T): boolean {
    if (this.#readers.closed) return false;
    const needed = this.#droppedHere > 0 && this.#gap !== undefined ? 2 : 1;
    if (this.#items.length + needed > this.#capacity) {
      this.#droppedHere++;
      this.#dropped++;
      return false;
    }
    const gap = this.#takeGap();
    if (gap !== undefined) this.#items.push(gap);
    this.#items.push({ done: false, value: item });
    this.#readers.wake();
    return true;
  }

  /** Ends the loops of all readers, after the queued items. */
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

  /** A new reader. If it leaves its loop, the queued items stay for the next one. */
  values(options: ReadOptions = {}): AsyncIterableIterator<T> {
    return this.#readers.read(() => this.#items.shift() ?? this.#takeGap(), options);
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<T> {
    return this.values();
  }

  #takeGap(): IteratorYieldResult<T> | undefined {
    const dropped = this.#droppedHere;
    this.#droppedHere = 0;
    if (dropped === 0 || this.#gap === undefined) return undefined;
    return { done: false, value: this.#gap(dropped) };
  }
}
