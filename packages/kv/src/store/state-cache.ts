import { sameBytes } from '@ml/wire/internal';
import { joinPairs, splitPairs } from '../codecs/full-state.ts';
import type { Entry } from './entries.ts';

/**
 * The sizes between which a full state is cached. A shorter state is cheap to encode again, and a longer one is not
 * worth its memory.
 */
const MIN_BYTES = 4096;
const MAX_BYTES = 1024 * 1024;
const MAX_PAIRS = 256;

/**
 * Caches the last encoded full state. Members that start together exchange full states many times between two changes.
 * A write makes a new entry, so no pair needs invalidation.
 */
export class StateCache {
  #state: Uint8Array = new Uint8Array(0);
  /** Views of the state. */
  #pairs: readonly Uint8Array[] = [];
  #positions = new WeakMap<Entry, number>();

  pairOf(entry: Entry): Uint8Array | undefined {
    const at = this.#positions.get(entry);
    return at === undefined ? undefined : this.#pairs[at];
  }

  /**
   * Whether `pair` is known to be the encoding of `entry`. Merges are idempotent, so merging such a pair would change
   * nothing.
   */
  matches(entry: Entry | undefined, pair: Uint8Array): boolean {
    const own = entry && this.pairOf(entry);
    return own !== undefined && sameBytes(own, pair);
  }

  /** The full state of the entries' pairs, followed by `more`. The caller must not modify it. */
  join(encoded: ReadonlyMap<Entry, Uint8Array>, more: readonly Uint8Array[]): Uint8Array {
    const pairs = [...encoded.values(), ...more];
    if (
      pairs.length === this.#pairs.length &&
      pairs.every((pair, at) => pair === this.#pairs[at])
    ) {
      return this.#state;
    }
    const state = joinPairs(pairs);
    const isKept =
      state.length >= MIN_BYTES && state.length <= MAX_BYTES && pairs.length <= MAX_PAIRS;
    this.#state = isKept ? state : new Uint8Array(0);
    this.#pairs = splitPairs(this.#state).pairs;
    this.#positions = new WeakMap(
      isKept ? Array.from(encoded.keys(), (entry, at) => [entry, at]) : [],
    );
    return state;
  }
}
