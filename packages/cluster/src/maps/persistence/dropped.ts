import { Batch } from '../core/batch.ts';
import type { Item } from '../core/item.ts';
import { bytesOf } from '../core/table.ts';
import type { Writer, WriterOptions } from './writer.ts';

export type Store = Omit<WriterOptions, 'onLoss'> & { readonly writer: Writer };

/**
 * The values that a comparison of table and database considers deleted although they have no tombstone. Each is deleted
 * only after the database has saved a copy, from which `recoverDropped` can restore it.
 */
export class Dropped implements Disposable {
  readonly #store: Store;
  readonly #name: string;
  readonly #remove: (item: Item) => void;
  readonly #waiting: Batch[] = [];
  #count = 0;

  constructor(store: Store, name: string, remove: (item: Item) => void) {
    this.#store = store;
    this.#name = name;
    this.#remove = remove;
  }

  add(item: Item): void {
    const sized = { bytes: bytesOf(item), ...item };
    while (this.#waiting.at(-1)?.add(sized) !== true) this.#waiting.push(new Batch());
  }

  /** @throws the error of the database */
  async flush(): Promise<void> {
    const { context, database, writer } = this.#store;
    for (const { items } of this.#waiting.splice(0)) {
      const now = context.runtime.clock.now();
      const rows = items.map(({ endsAt, ...item }) => ({ leftMs: endsAt - now, ...item }));
      await writer.query(() => database.saveDropped(this.#name, rows));
      for (const item of items) this.#remove(item);
      this.#count += items.length;
    }
  }

  /** Logs the batch, also when the comparison has failed halfway. */
  [Symbol.dispose](): void {
    if (this.#count === 0) return;
    this.#store.context.runtime.log.warn(
      { items: this.#count, batch: this.#name },
      'dropped map items that were deleted while their copy was out of use, or whose map was excluded: persist.recoverDropped brings them back within 7 days',
    );
  }
}
