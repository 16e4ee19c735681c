import { utf8Length } from '@ml/wire';
import { EMPTY_TABLE, type ItemTable } from '../codecs/item-table.ts';
import type { Cell } from '../codecs/item-trie.ts';
import { jsonOf } from '../codecs/lww-item.ts';
import { LwwMap, tableOf } from '../codecs/lww-map.ts';
import type { KvStore } from '../store/store.ts';
import { Watchers } from '../store/watchers.ts';
import { VALUES_KEY, valuesCodec } from './codec.ts';
import { checkRoom } from './limits.ts';

/** The plain values in a store, with their tombstones. */
export function valuesIn(store: KvStore): ItemTable<unknown> {
  const entry = store.get(VALUES_KEY);
  const isOurs = entry?.deleted === false && entry.codecId === valuesCodec.id;
  return isOurs && entry.value instanceof LwwMap ? tableOf(entry.value) : EMPTY_TABLE;
}

/**
 * The total size and the watchers of a member's plain values. It compares each version of the map with the last, once for
 * all watchers, in time that depends on the change only.
 */
export class ValueIndex {
  /** Told the keys of the values that change. */
  readonly watchers: Watchers = new Watchers({ delayed: false });
  readonly #store: KvStore;
  #table: ItemTable<unknown> = EMPTY_TABLE;
  /** Of the keys and the JSON in {@link #table}. */
  #bytes = 0;

  constructor(store: KvStore) {
    this.#store = store;
    store.watchers.addKey(VALUES_KEY, { changed: () => this.current() });
  }

  /** Catches up with the store, which may delay its notifications. */
  current(): ItemTable<unknown> {
    const [before, after] = [this.#table.values, valuesIn(this.#store)];
    this.#table = after;
    for (const cell of before.cellsNotIn(after.values)) {
      this.#bytes -= sizeOf(cell);
      if (after.values.get(cell.name) === undefined) this.watchers.changed(cell.name);
    }
    for (const cell of after.values.cellsNotIn(before)) {
      this.#bytes += sizeOf(cell);
      const old = before.get(cell.name);
      if (old === undefined || jsonOf(old.item) !== jsonOf(cell.item))
        this.watchers.changed(cell.name);
    }
    return after;
  }

  /** @throws {ValuesFullError} */
  checkRoom(key: string, json: string): void {
    const { values } = this.current();
    const old = values.get(key);
    const growth = utf8Length(key) + utf8Length(json) - (old === undefined ? 0 : sizeOf(old));
    checkRoom(
      { key, growth, isNew: old === undefined },
      { count: values.size, bytes: this.#bytes },
    );
  }
}

function sizeOf({ name, item }: Cell<unknown>): number {
  return utf8Length(name) + utf8Length(jsonOf(item) ?? '');
}
