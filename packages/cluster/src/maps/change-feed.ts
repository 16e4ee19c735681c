import { Mailbox, onAbort } from '@ml/runtime/internal';
import type { MapChange } from './cluster-map.ts';
import type { Item } from './core/item.ts';

/** A change whose value is still JSON text, so that each reader parses a copy of its own. */
type Change = MapChange<string>;

interface Reader {
  push(change: Change): unknown;
  close(): void;
}

/** Delivers the changes of each map to its readers. A map without readers costs nothing. */
export class ChangeFeed {
  readonly #readers = new Map<string, Set<Reader>>();
  #isClosed: boolean = false;

  publish({ map, key, json }: Item): void {
    for (const mailbox of this.#readers.get(map) ?? []) {
      mailbox.push(
        json === undefined ? { type: 'delete', key } : { type: 'set', key, value: json },
      );
    }
  }

  /** Tells all readers that this member has had no memory for a change. */
  publishGap(): void {
    for (const readers of this.#readers.values())
      for (const reader of readers) reader.push({ type: 'dropped', count: 1 });
  }

  /** With a capacity of 1 the reader learns only that something has changed, and is not told of what it missed. */
  read<T>(
    map: string,
    { capacity, signal }: { readonly capacity: number; readonly signal?: AbortSignal | undefined },
  ): AsyncIterableIterator<MapChange<T>> {
    const gap = (count: number): Change => ({ type: 'dropped', count });
    const mailbox = new Mailbox<Change>(capacity > 1 ? { capacity, gap } : { capacity });
    const forget = this.#add(map, mailbox);
    const link = onAbort(signal, forget);
    const values = mailbox.values({ signal });
    return {
      next: async () => {
        const { done, value: change } = await values.next();
        if (done === true) return { done, value: undefined };
        if (change.type !== 'set') return { value: change };
        return { value: { type: 'set', key: change.key, value: JSON.parse(change.value) } };
      },
      return: async () => {
        link[Symbol.dispose]();
        forget();
        mailbox.close();
        return { done: true, value: undefined };
      },
      [Symbol.asyncIterator]() {
        return this;
      },
    };
  }

  /** Adds the key of each change to `keys`, until it is disposed. */
  collect(map: string, keys: Set<string>): Disposable {
    const push = (change: Change): unknown => 'key' in change && keys.add(change.key);
    return { [Symbol.dispose]: this.#add(map, { push, close: () => {} }) };
  }

  /** Ends the loops of all readers, after the changes that wait. */
  close(): void {
    this.#isClosed = true;
    for (const readers of this.#readers.values()) for (const mailbox of readers) mailbox.close();
    this.#readers.clear();
  }

  /** Returns the function that removes the reader. */
  #add(map: string, reader: Reader): () => void {
    const readers = this.#readers.get(map) ?? new Set();
    if (this.#isClosed) reader.close();
    else this.#readers.set(map, readers.add(reader));
    return () => {
      if (readers.delete(reader) && readers.size === 0) this.#readers.delete(map);
    };
  }
}
