import type { Item } from './item.ts';
import type { Entry } from './table.ts';

/** A batch ends at either of these limits, so that decoding it takes only a few milliseconds. */
const MAX_ITEMS = 500;
const MAX_BYTES = 256 * 1024;

/**
 * Items on the wire: a JSON array of {@link Head}s, and the value of each; an empty string for a tombstone. Heads are JSON
 * because UTF-8 cannot hold every key. Values are apart so that they are not escaped twice.
 */
export type EncodedBatch = readonly [heads: string, values: readonly string[]];

/** Members do not share a clock, so what travels is the time that an item has left. */
type Head = readonly [map: string, key: string, stamp: number, ttlMs: number, leftMs: number];

/** Entries that fit one message. */
export class Batch {
  readonly #items: Item[] = [];
  #bytes = 0;

  /**
   * Adds a copy of the entry's current version. Returns false if the batch is full. An empty batch takes an entry of
   * any size.
   */
  add(entry: Item & Pick<Entry, 'bytes'>): boolean {
    const { map, key, stamp, json, ttlMs, endsAt } = entry;
    const count = this.#items.length;
    const bytes = this.#bytes + map.length + entry.bytes;
    if (count > 0 && (count >= MAX_ITEMS || bytes > MAX_BYTES)) return false;
    this.#bytes = bytes;
    this.#items.push({ map, key, stamp, json, ttlMs, endsAt });
    return true;
  }

  get items(): readonly Item[] {
    return this.#items;
  }

  get size(): number {
    return this.#items.length;
  }

  encode(now: number): EncodedBatch {
    const heads = this.#items.map(({ map, key, stamp, ttlMs, endsAt }): Head => {
      const leftMs = Number.isFinite(endsAt) ? Math.max(0, Math.ceil(endsAt - now)) : 0;
      return [map, key, stamp, ttlMs, leftMs];
    });
    return [JSON.stringify(heads), this.#items.map(({ json = '' }) => json)];
  }
}

/** @throws {TypeError} @throws {SyntaxError} when the data is no batch */
export function decodeBatch(data: unknown, now: number): Item[] {
  const [text, values]: unknown[] = Array.isArray(data) ? data : [];
  const heads: unknown = typeof text === 'string' ? JSON.parse(text) : undefined;
  if (!Array.isArray(heads) || !Array.isArray(values)) throw new TypeError('not a batch of items');
  return heads.map((head: unknown, at): Item => {
    const value: unknown = values[at];
    if (!isHead(head) || typeof value !== 'string') throw new TypeError('not a map item');
    const [map, key, stamp, ttlMs, leftMs] = head;
    if (value === '') return { map, key, stamp, json: undefined, ttlMs, endsAt: now + leftMs };
    // Stored, a malformed value would make every read of its map fail.
    JSON.parse(value);
    const endsAt = ttlMs > 0 ? now + leftMs : Number.POSITIVE_INFINITY;
    return { map, key, stamp, json: value, ttlMs, endsAt };
  });
}

function isHead(head: unknown): head is Head {
  if (!Array.isArray(head)) return false;
  const [map, key, stamp, ttlMs, leftMs]: unknown[] = head;
  const hasNames = typeof map === 'string' && typeof key === 'string';
  // Unsafe integers are accepted. A write on top of the largest timestamp would otherwise be refused forever, and block
  // its sender's queue.
  return hasNames && [stamp, ttlMs, leftMs].every(Number.isInteger);
}
