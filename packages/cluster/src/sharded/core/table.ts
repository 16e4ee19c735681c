import { LRUCache } from 'lru-cache';
import type { MemoryBudget } from '../../memory/budget.ts';
import { type Call, Completions } from './completions.ts';
import { bytesOf, type Entry, isTombstone, latestStamp, merge, register } from './entry.ts';

/** Tombstones outlast a one-day partition, plus an hour to rejoin. */
const TOMBSTONE_MS = 25 * 3_600_000;
/** The further memory that tombstones can take, as a fraction of the table's limit. */
const TOMBSTONE_SHARE = 1 / 8;
/** How often completion records are looked at for their expiry. Acknowledgements free most of them long before. */
const PRUNE_INTERVAL_MS = 10_000;
/** How many entries one call of {@link Table.sweep} looks at. */
const SWEEP_AT_ONCE = 20_000;

export interface TableOptions {
  readonly maxBytes: number;
  readonly memory: MemoryBudget;
  /** Whether the least recently used entries make room for others. */
  readonly evicts: boolean;
  readonly keepsTombstones: boolean;
  /** Called when an entry is evicted before its expiry. */
  readonly onEvicted: () => void;
  readonly onExpired?: (id: string, entry: Entry) => void;
}

/** The entries that one member holds, as an owner or as a backup. */
export class Table {
  readonly options: TableOptions;
  readonly #entries: LRUCache<string, Entry>;
  readonly #tombstones: LRUCache<string, Entry>;
  readonly #completions = new Completions();
  #prunedAt = 0;
  /** Nothing expires before this. */
  #nextExpiry: number = Number.POSITIVE_INFINITY;
  #unswept: string[] = [];
  #latestStamp = 0;
  #clearedAt = 0;
  #evictedUpTo = 0;

  constructor(options: TableOptions) {
    const { maxBytes, memory, evicts } = options;
    const sizeCalculation = (entry: Entry, id: string): number => bytesOf(id, entry);
    const tombstoneBytes = Math.min(maxBytes, memory.settings.maxBytes) * TOMBSTONE_SHARE;
    this.options = options;
    this.#entries = new LRUCache({ maxSize: Number.MAX_SAFE_INTEGER, sizeCalculation });
    this.#tombstones = new LRUCache({
      maxSize: Math.ceil(Math.max(tombstoneBytes, 1e6)),
      sizeCalculation,
      dispose: ({ stamp }, _id, reason) => {
        if (reason === 'evict') this.noteEviction(stamp);
      },
    });
    memory.add(() => this.#entries.calculatedSize + this.#tombstones.calculatedSize, evicts);
  }

  get usage(): { readonly entries: number; readonly bytes: number; readonly maxBytes: number } {
    return {
      entries: this.#entries.size,
      bytes: this.#entries.calculatedSize,
      maxBytes: this.options.maxBytes,
    };
  }

  get isEmpty(): boolean {
    return this.#entries.size + this.#tombstones.size === 0;
  }

  /** The highest timestamp that the table has ever held. */
  get latestStamp(): number {
    return this.#latestStamp;
  }

  /** All that was written up to this stamp is deleted. */
  get clearedAt(): number {
    return this.#clearedAt;
  }

  /**
   * Writes up to this timestamp may have been evicted, here or at a peer. An evicted write no longer hides the value
   * that it replaced.
   */
  get evictedUpTo(): number {
    return this.#evictedUpTo;
  }

  noteEviction(stamp: number): void {
    this.#evictedUpTo = Math.max(this.#evictedUpTo, stamp);
  }

  /** The entry of an id, which can be a tombstone. The caller may change the shares of a counter in place. */
  get(id: string, now: number): Entry | undefined {
    return this.#unlessExpired(id, this.#entries.get(id) ?? this.#tombstones.peek(id), now);
  }

  /** As {@link get}, but it does not count as a use. */
  peek(id: string, now: number): Entry | undefined {
    return this.#unlessExpired(id, this.#entries.peek(id) ?? this.#tombstones.peek(id), now);
  }

  /** The reason why this member has no room for an entry, or undefined if it has room. */
  refusal(id: string, entry: Entry): string | undefined {
    const { maxBytes, evicts, memory } = this.options;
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
    if (isGone && !this.options.keepsTombstones && entry.lease === undefined) {
      this.#tombstones.delete(id);
      return;
    }
    entry.completions &&= this.#completions.keep(id, entry.completions, now);
    (isGone ? this.#tombstones : this.#entries).set(id, entry);
    this.#nextExpiry = Math.min(this.#nextExpiry, entry.expiresAt);
    this.#latestStamp = Math.max(this.#latestStamp, latestStamp(entry));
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

  /** Removes an entry without leaving a tombstone. */
  drop(id: string): void {
    if (!this.#entries.delete(id)) this.#tombstones.delete(id);
  }

  /** A snapshot, the least recently used first. */
  ids(): string[] {
    return [...this.#entries.rkeys(), ...this.#tombstones.rkeys()];
  }

  /** Deletes all writes up to a timestamp, including those that arrive later. */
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

  /** A caller's writes up to this one have ended, so their completion records can go. */
  acknowledge(call: Call, now: number): void {
    this.#completions.acknowledge(call);
    this.#prune(call.caller, now);
  }

  hasEnded(call: Call): boolean {
    return this.#completions.hasEnded(call);
  }

  /** Frees some of what has expired. Call it regularly. */
  sweep(now: number): void {
    if (now - this.#prunedAt >= PRUNE_INTERVAL_MS) {
      this.#prunedAt = now;
      for (const caller of this.#completions.callers) this.#prune(caller, now);
    }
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
    if (isTombstone(entry)) return undefined;
    this.options.onExpired?.(id, entry);
    if (entry.stamp <= this.#clearedAt) return undefined;
    this.set(id, register(entry.stamp, undefined, now + TOMBSTONE_MS, entry.completions), now);
    return this.#tombstones.peek(id);
  }

  #prune(caller: string, now: number): void {
    for (const id of this.#completions.takeIds(caller)) {
      const entry = this.peek(id, now);
      if (entry?.completions !== undefined)
        entry.completions = this.#completions.keep(id, entry.completions, now);
    }
  }

  #evict(now: number): void {
    const { evicts, maxBytes, memory, onEvicted } = this.options;
    const entries = this.#entries;
    while (
      evicts &&
      (entries.calculatedSize > maxBytes || memory.mustEvict(entries.calculatedSize))
    ) {
      const evicted = entries.pop();
      if (evicted === undefined) return;
      this.noteEviction(evicted.stamp);
      if (evicted.expiresAt > now) onEvicted();
    }
  }
}
