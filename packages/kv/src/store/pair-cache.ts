import { sameBytes } from '@ml/wire';
import type { Entry } from './entries.ts';

/** Shorter pairs are cheap to encode again. */
const MIN_PAIR_BYTES = 4096;
const MAX_BYTES = 1024 * 1024;

/**
 * The long pairs of the last full state. Members that start together exchange full states many times between two changes.
 * A write makes a new entry, so nothing needs invalidation.
 */
export class PairCache {
  readonly #pairs = new WeakMap<Entry, Uint8Array>();
  #bytes = 0;

  add(entry: Entry, pair: Uint8Array): void {
    if (pair.length < MIN_PAIR_BYTES || this.#bytes + pair.length > MAX_BYTES) return;
    this.#bytes += pair.length;
    this.#pairs.set(entry, pair);
  }

  get(entry: Entry): Uint8Array | undefined {
    return this.#pairs.get(entry);
  }

  /** Whether `pair` is known to be the encoding of `entry`. Merges are idempotent, so it would change nothing. */
  matches(entry: Entry | undefined, pair: Uint8Array): boolean {
    const own = entry && this.#pairs.get(entry);
    return own !== undefined && sameBytes(own, pair);
  }
}
