import { LRUCache } from 'lru-cache';
import type { MemoryBudget } from '../../memory/budget.ts';
import {
  bytesOf,
  type Entry,
  isTombstone,
  latestStamp,
  merge,
  register,
  valueBytes,
} from './entry.ts';

/** A day, and the time to find each other again. */
const TOMBSTONE_MS = 25 * 3_600_000;
/** The share of the table's memory that tombstones can take besides. */
const TOMBSTONE_SHARE = 1 / 8;
/** Longer than a request is retried. */
const RECEIPT_MS = 20_000;
const MAX_RECEIPT_BYTES = 16 * 1024 * 1024;
const RECEIPT_BYTES = 200;
/** How many entries one call of {@link Table.sweep} looks at. */
const SWEEP_AT_ONCE = 20_000;

export interface TableOptions {
  readonly maxBytes: number;
  readonly memory: MemoryBudget;
  /** Whether the least recently used entries make room for others. */
  readonly evicts: boolean;
  readonly keepsTombstones: boolean;
  /** An entry that had not expired has made room. */
  readonly onEvicted: () => void;
}

/** The entries that one member holds, as an owner or as a backup. */
export class Table {
  readonly #options: TableOptions;
  readonly #entries: LRUCache<string, Entry>;
  readonly #tombstones: LRUCache<string, Entry>;
  /** The entries with a receipt, and when it is dropped. The oldest first. */
  readonly #receipts = new Map<Entry, number>();
  #receiptBytes = 0;
  /** Nothing expires before this. */
  #nextExpiry: number = Number.POSITIVE_INFINITY;
  #unswept: string[] = [];
  #latestStamp = 0;
  #clearedAt = 0;

  constructor(options: TableOptions) {
    const { maxBytes, memory, evicts } = options;
    const sizeCalculation = (entry: Entry, id: string): number => bytesOf(id, entry);
    const tombstoneBytes = Math.min(maxBytes, memory.settings.maxBytes) * TOMBSTONE_SHARE;
    this.#options = options;
    this.#entries = new LRUCache({ maxSize: Number.MAX_SAFE_INTEGER, sizeCalculation });
    this.#tombstones = new LRUCache({
      maxSize: Math.ceil(Math.max(tombstoneBytes, 1e6)),
      sizeCalculation,
    });
    memory.add(() => this.#entries.calculatedSize + this.#tombstones.calculatedSize, evicts);
  }

  get usage(): { readonly entries: number; readonly bytes: number; readonly maxBytes: number } {
    return {
      entries: this.#entries.size,
      bytes: this.#entries.calculatedSize,
      maxBytes: this.#options.maxBytes,
    };
  }

  get isEmpty(): boolean {
    return this.#entries.size + this.#tombstones.size === 0;
  }

  /** The highest stamp that it has held. */
  get latestStamp(): number {
    return this.#latestStamp;
  }

  /** All that was written up to this stamp is deleted. */
  get clearedAt(): number {
    return this.#clearedAt;
  }

  /** Can be a tombstone. The shares of a counter may be changed in place. */
  get(id: string, now: number): Entry | undefined {
    return this.#unlessExpired(id, this.#entries.get(id) ?? this.#tombstones.peek(id), now);
  }

  /** As {@link get}, but it does not count as a use. */
  peek(id: string, now: number): Entry | undefined {
    return this.#unlessExpired(id, this.#entries.peek(id) ?? this.#tombstones.peek(id), now);
  }

  /** Why an owner cannot write an entry. */
  refusal(id: string, entry: Entry): string | undefined {
    const { maxBytes, evicts, memory } = this.#options;
    const bytes = bytesOf(id, entry);
    if (bytes > maxBytes) return `it takes ${bytes} bytes, which exceeds maxBytes of its owner`;
    if (evicts) return undefined;
    const growth = bytes - (this.#entries.info(id)?.size ?? 0);
    if (growth <= 0 || this.#entries.calculatedSize + growth <= maxBytes)
      return memory.refusal(growth);
    return `its owner's share has reached maxBytes, which is ${maxBytes}; delete keys, raise it or set evict`;
  }

  set(id: string, entry: Entry, now: number): void {
    const isGone = isTombstone(entry);
    (isGone ? this.#entries : this.#tombstones).delete(id);
    if (isGone && !this.#options.keepsTombstones) return;
    (isGone ? this.#tombstones : this.#entries).set(id, entry);
    this.#nextExpiry = Math.min(this.#nextExpiry, entry.expiresAt);
    this.#latestStamp = Math.max(this.#latestStamp, latestStamp(entry));
    if (entry.receipt !== undefined) this.#keepReceipt(entry, now);
    this.#evict(now);
  }

  /** Takes an entry of another member. */
  merge(id: string, theirs: Entry, now: number): void {
    if (latestStamp(theirs) <= this.#clearedAt) return;
    const ours =
      this.peek(id, now) ??
      (this.#clearedAt > 0 ? register(this.#clearedAt, undefined, now) : undefined);
    const merged = ours === undefined ? theirs : merge(ours, theirs);
    if (merged !== ours) this.set(id, merged, now);
  }

  tombstone(stamp: number, now: number): Entry {
    return register(stamp, undefined, now + TOMBSTONE_MS);
  }

  /** Removes an entry without a trace. */
  drop(id: string): void {
    if (!this.#entries.delete(id)) this.#tombstones.delete(id);
  }

  /** A snapshot, the least recently used first. */
  ids(): string[] {
    return [...this.#entries.rkeys(), ...this.#tombstones.rkeys()];
  }

  /** Deletes all that was written up to a stamp, and all of that which arrives later. */
  clear(stamp: number, now: number): void {
    if (!(stamp > this.#clearedAt)) return;
    this.#clearedAt = stamp;
    this.#latestStamp = Math.max(this.#latestStamp, stamp);
    for (const id of this.ids()) {
      const entry = this.peek(id, now);
      if (entry === undefined || entry.stamp > stamp) continue;
      this.drop(id);
      this.merge(id, entry, now);
    }
  }

  /** Drops the receipts that are due by this time. */
  dropReceipts(by: number): void {
    for (const [entry, until] of this.#receipts) {
      if (until > by && this.#receiptBytes <= MAX_RECEIPT_BYTES) return;
      this.#receiptBytes -= RECEIPT_BYTES + valueBytes(entry.receipt?.[1]);
      this.#receipts.delete(entry);
      entry.receipt = undefined;
    }
  }

  /** Frees some of what has expired. Call it regularly. */
  sweep(now: number): void {
    this.dropReceipts(now);
    this.#evict(now);
    if (this.#unswept.length === 0 && now >= this.#nextExpiry) {
      this.#unswept = this.ids();
      this.#nextExpiry = Number.POSITIVE_INFINITY;
    }
    for (const id of this.#unswept.splice(-SWEEP_AT_ONCE)) {
      this.#nextExpiry = Math.min(
        this.#nextExpiry,
        this.peek(id, now)?.expiresAt ?? Number.POSITIVE_INFINITY,
      );
    }
  }

  /** An expired value leaves a tombstone, which keeps an older one from returning. */
  #unlessExpired(id: string, entry: Entry | undefined, now: number): Entry | undefined {
    if (entry === undefined || entry.expiresAt > now) return entry;
    this.drop(id);
    if (isTombstone(entry) || entry.stamp <= this.#clearedAt) return undefined;
    this.set(id, this.tombstone(entry.stamp, now), now);
    return this.#tombstones.peek(id);
  }

  #keepReceipt(entry: Entry, now: number): void {
    if (this.#receipts.has(entry)) return;
    // In bulk: finding the first entry of a Map is slow after many deletes.
    if (this.#receiptBytes > 1.25 * MAX_RECEIPT_BYTES) this.dropReceipts(now);
    this.#receipts.set(entry, now + RECEIPT_MS);
    this.#receiptBytes += RECEIPT_BYTES + valueBytes(entry.receipt?.[1]);
  }

  #evict(now: number): void {
    const { evicts, maxBytes, memory, onEvicted } = this.#options;
    const entries = this.#entries;
    while (
      evicts &&
      (entries.calculatedSize > maxBytes || memory.mustEvict(entries.calculatedSize))
    ) {
      const evicted = entries.pop();
      if (evicted === undefined) return;
      if (evicted.expiresAt > now) onEvicted();
    }
  }
}
