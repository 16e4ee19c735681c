import { utf8Length } from '@ml/wire/internal';
import type { CounterShares } from '../codecs/counter.ts';
import { StoreFullError } from '../errors.ts';
import type { KvStore } from '../store/store.ts';
import type { CounterResets } from './resets.ts';

/**
 * The most that the shares of all counters may take. Up to this size, a server's start, its backup, and the delete of all
 * counters fit in the memory of its manifest.
 */
export const MAX_SHARE_BYTES: number = 10 * 1024 * 1024;
/** The most that resets with amounts may take. The delete of all counters fits, beside the old resets. */
export const MAX_RESET_BYTES: number = 12 * 1024 * 1024;
/** A share counts as its counter's key and this much, which is the size of the reset that a delete turns it into. */
const SHARE_BYTES = 64;

/** Refuses this member's own writes of counters when their shares, or the resets of deleted ones, take too much room. */
export class ShareLimits {
  readonly #resets: CounterResets;
  /** The number of shares of each counter. */
  readonly #shares = new Map<string, number>();
  #shareBytes = 0;

  constructor(store: KvStore, resets: CounterResets) {
    this.#resets = resets;
    store.writes.addPrefix('', { changed: (key) => this.#count(key) });
  }

  /** What counts towards {@link MAX_SHARE_BYTES}. */
  get shareBytes(): number {
    return this.#shareBytes;
  }

  /** What counts towards {@link MAX_RESET_BYTES}. */
  get resetBytes(): number {
    return this.#resets.all.amountBytes;
  }

  /**
   * A counter's first share is always admitted, or the total of a counter that was deleted to free its shares could not be
   * added again. @throws {StoreFullError}
   */
  checkAdd(key: string, before: CounterShares, after: CounterShares): void {
    if (before.size === 0 || after.size <= before.size) return;
    if (this.#shareBytes + bytesOfShare(key) <= MAX_SHARE_BYTES) return;
    throw new StoreFullError(
      'counter_shares',
      `counter ${JSON.stringify(key)} was not changed: the shares of all counters take ${MAX_SHARE_BYTES} bytes. Each crash leaves shares behind; to free them, read a counter's total, delete the counter, and add the total again`,
    );
  }

  /** Forgetting the amounts of a recent reset instead would drop the additions that have crossed it. @throws {StoreFullError} */
  checkDelete(key: string): void {
    if (this.resetBytes < MAX_RESET_BYTES) return;
    throw new StoreFullError(
      'counter_deletes',
      `counter ${JSON.stringify(key)} was not deleted: the record of recent deletes of counters takes ${MAX_RESET_BYTES} bytes; try again in six minutes`,
    );
  }

  #count(key: string): void {
    const shares = this.#resets.counterAt(key)?.size ?? 0;
    const growth = shares - (this.#shares.get(key) ?? 0);
    if (growth === 0) return;
    this.#shareBytes += growth * bytesOfShare(key);
    if (shares > 0) this.#shares.set(key, shares);
    else this.#shares.delete(key);
  }
}

function bytesOfShare(key: string): number {
  return utf8Length(key) + SHARE_BYTES;
}
