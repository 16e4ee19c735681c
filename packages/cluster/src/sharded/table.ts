import { LRUCache } from 'lru-cache';

/** How many expired entries one call of {@link Table.expire} removes at most. */
const EXPIRE_AT_ONCE = 20_000;

export interface Entry<V> {
  value: V;
  /** As `Clock.now`. Infinity: never. */
  expiresAt: number;
}

export interface TableOptions<V> {
  readonly maxBytes: number;
  /** The estimated memory of an entry, in bytes. */
  readonly sizeOf: (value: V, id: string) => number;
  /** An entry has made room for another one. */
  readonly onEvicted: (entry: Entry<V>) => void;
}

/** The entries that one member holds. When they take too much memory, the least recently used are evicted. */
export class Table<V> {
  readonly #entries: LRUCache<string, Entry<V>>;

  constructor({ maxBytes, sizeOf, onEvicted }: TableOptions<V>) {
    this.#entries = new LRUCache({
      maxSize: maxBytes,
      sizeCalculation: ({ value }, id) => sizeOf(value, id),
      dispose: (entry, _id, reason) => {
        if (reason === 'evict') onEvicted(entry);
      },
    });
  }

  get usage(): { readonly entries: number; readonly bytes: number; readonly maxBytes: number } {
    const { size, calculatedSize, maxSize } = this.#entries;
    return { entries: size, bytes: calculatedSize, maxBytes: maxSize };
  }

  /** The entry, unless it has expired. It may be changed in place if its size stays the same. */
  get(id: string, now: number): Entry<V> | undefined {
    const entry = this.#entries.get(id);
    return entry !== undefined && entry.expiresAt > now ? entry : undefined;
  }

  /** False if the entry alone exceeds the limit. An earlier one is gone in either case. */
  set(id: string, entry: Entry<V>): boolean {
    return this.#entries.set(id, entry).has(id);
  }

  /** Removes the entry. Returns it, unless it had expired. */
  take(id: string, now: number): Entry<V> | undefined {
    const entry = this.get(id, now);
    this.#entries.delete(id);
    return entry;
  }

  /** The estimated memory of an entry, in bytes. */
  sizeOf(id: string): number {
    return this.#entries.info(id)?.size ?? 0;
  }

  /** A snapshot, the least recently used first. */
  ids(): string[] {
    return [...this.#entries.rkeys()];
  }

  clear(): void {
    this.#entries.clear();
  }

  /** Frees expired entries among the least recently used. */
  expire(now: number): void {
    for (let count = 0; count < EXPIRE_AT_ONCE; count += 1) {
      const [oldest] = this.#entries.rentries();
      if (oldest === undefined) return;
      const [id, entry] = oldest as [string, Entry<V>];
      if (entry.expiresAt > now) return;
      this.#entries.delete(id);
    }
  }
}
