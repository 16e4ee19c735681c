import { LRUCache } from 'lru-cache';
import { type Entry, readEntry } from '../core/entry.ts';
import type { Increment, Operation } from '../core/operation.ts';
import type { ShardedStore } from '../sharded-store.ts';
import { MAX_KEY_LENGTH, type Terms, thresholdOf } from './terms.ts';

/**
 * For how many counters the end of the previous window is remembered. That time is needed only until the window's hits
 * are settled.
 */
const MAX_ENDED_WINDOWS = 10_000;

/** Makes every member stop using its share of a key, and report its hits. Rejects if a member has not done so. */
export type Recall = (key: string, leftMs: number) => Promise<unknown>;

/**
 * The part of escrow that runs at a key's owner. Once a key's count reaches the threshold, the owner counts further
 * hits only after it has *recalled* the key: every member has stopped using its share, and has reported its hits.
 */
export class Gate {
  readonly #store: ShardedStore;
  readonly #threshold: number;
  readonly #recall: Recall;
  readonly #endedAt = new LRUCache<string, number>({ max: MAX_ENDED_WINDOWS });
  /**
   * The recall of each counter. The map's key is the counter's entry, so a recall is forgotten when the window ends. A
   * recall is valid only in its rebalance round, because a member that joins later has not heard of it.
   */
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
    // Settlements need this call too. If the key's window has just ended, `peek()` reports that to `onExpired()`.
    const entry = this.#store.table.peek(key, now);
    const { agesMs, ttlMs, lost } = increment;
    if (agesMs) return Object.assign(this.#inThisWindow(key, agesMs, ttlMs, now), { lost });
    const isFarFromLimit = entry === undefined || !(Number(readEntry(entry)) >= this.#threshold);
    if (isFarFromLimit || key.length > MAX_KEY_LENGTH) return increment;
    return this.#isRecalled(key, entry, now) ? increment : undefined;
  }

  /**
   * Counts only the reported hits that fall into the present window. An older one would wrongly use up this window's
   * limit.
   */
  #inThisWindow(key: string, agesMs: readonly number[], windowMs: number, now: number): Operation {
    const maxAgeMs = Math.min(windowMs, now - (this.#endedAt.get(key) ?? -Infinity));
    const counted = agesMs.filter((ageMs) => ageMs <= maxAgeMs);
    const [oldestMs] = counted;
    if (oldestMs === undefined) return { type: 'count' };
    // The window begins when its first hit was allowed, and not when that hit is reported.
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
      // If the recall fails, the count may lack a member's hits. The recall is forgotten, so that the next hit repeats
      // it.
      () => this.#recalls.get(entry) === recall && this.#recalls.delete(entry),
    );
    return false;
  }
}
