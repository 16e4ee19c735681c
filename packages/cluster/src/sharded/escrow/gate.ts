import { LRUCache } from 'lru-cache';
import { type Entry, readEntry } from '../core/entry.ts';
import type { Increment, Operation } from '../core/operation.ts';
import type { ShardedStore } from '../sharded-store.ts';
import { MAX_KEY_LENGTH, type Terms, thresholdOf } from './terms.ts';

/** For how many counters the end of the last window is kept. It is needed only until their hits are settled. */
const MAX_ENDED_WINDOWS = 10_000;

/** Has every member close a key and settle its hits. Rejects if one has not. */
export type Recall = (key: string, leftMs: number) => Promise<unknown>;

/** The owner's part of escrow: near the limit, it counts a hit only after all shares of the key have been recalled. */
export class Gate {
  readonly #store: ShardedStore;
  readonly #threshold: number;
  readonly #recall: Recall;
  readonly #endedAt = new LRUCache<string, number>({ max: MAX_ENDED_WINDOWS });
  /** By entry, so a recall ends with its window. It holds only in its round: a later member has not closed the key. */
  readonly #recalls = new WeakMap<Entry, { readonly round: number; isDone: boolean }>();

  constructor(store: ShardedStore, terms: Terms, recall: Recall) {
    this.#store = store;
    this.#threshold = thresholdOf(terms);
    this.#recall = recall;
  }

  onExpired(key: string, { expiresAt }: Entry): void {
    this.#endedAt.set(key, expiresAt);
  }

  admit(key: string, increment: Increment, now: number): Operation | undefined {
    // Also for a settlement: this reports a window that has just ended to `onExpired`.
    const entry = this.#store.table.peek(key, now);
    const { agesMs, ttlMs, lost } = increment;
    if (agesMs) return Object.assign(this.#inThisWindow(key, agesMs, ttlMs, now), { lost });
    const isFarFromLimit = entry === undefined || !(Number(readEntry(entry)) >= this.#threshold);
    if (isFarFromLimit || key.length > MAX_KEY_LENGTH) return increment;
    return this.#isRecalled(key, entry, now) ? increment : undefined;
  }

  /** A hit from before the end of the last window would take the place of one in this window. */
  #inThisWindow(key: string, agesMs: readonly number[], windowMs: number, now: number): Operation {
    const maxAgeMs = Math.min(windowMs, now - (this.#endedAt.get(key) ?? -Infinity));
    const counted = agesMs.filter((ageMs) => ageMs <= maxAgeMs);
    const [oldestMs] = counted;
    if (oldestMs === undefined) return { type: 'count' };
    // A window begins with its first hit, and not with the settlement.
    const ttlMs = Math.max(Number.MIN_VALUE, windowMs - oldestMs);
    return { type: 'increment', by: counted.length, ttlMs };
  }

  #isRecalled(key: string, entry: Entry, now: number): boolean {
    const { round } = this.#store.peers.rebalance;
    const earlier = this.#recalls.get(entry);
    if (earlier?.round === round) return earlier.isDone;
    const recall = { round, isDone: false };
    this.#recalls.set(entry, recall);
    void this.#recall(key, entry.expiresAt - now).then(
      () => {
        recall.isDone = true;
      },
      // The count may lack a member's hits, so the next hit recalls again.
      () => this.#recalls.get(entry) === recall && this.#recalls.delete(entry),
    );
    return false;
  }
}
