import { joinPairs } from '../codecs/full-state.ts';
import { batchesOf, hasManyChanges, isLarge, namesOf, PART_BYTES } from '../codecs/items.ts';
import type { CodecRegistry } from '../codecs/registry.ts';
import type { KvMetrics } from '../metrics.ts';
import type { Budgets } from './budgets.ts';
import type { Entry } from './entries.ts';
import type { Overflow } from './overflow.ts';
import type { Publisher } from './publisher.ts';
import type { StateCache } from './state-cache.ts';
import type { Steps } from './turns.ts';

export interface StatesOptions {
  readonly metrics: KvMetrics;
  /** Whether all members can read a state that has several pairs for one key. Default: they can. */
  readonly mayUseParts?: () => boolean;
}

interface StoreParts {
  readonly codecs: CodecRegistry;
  readonly publisher: Publisher;
  readonly budgets: Budgets;
  readonly overflow: Overflow;
  readonly lastState: StateCache;
  /** The entries that states carry. */
  shared(): readonly (readonly [key: string, entry: Entry])[];
}

/** The items of a large value, encoded ahead of a full state, and the entry that they were taken from. */
interface Encoded {
  readonly entry: Entry;
  readonly pairs: readonly Uint8Array[];
}

export type EncodedItems = ReadonlyMap<string, Encoded>;

/**
 * Encodes the store for push/pulls. A large value takes several pairs, so that neither side handles all its items in one
 * turn of the event loop. Its record of deletes is in the last pair, because that record must never be merged ahead of
 * the items that have replaced the deleted ones. K-9, K-90
 */
export class States {
  readonly #options: StatesOptions;
  readonly #store: StoreParts;

  constructor(options: StatesOptions, store: StoreParts) {
    this.#options = options;
    this.#store = store;
  }

  /** Whether {@link encodeLarge} has work to do. */
  get hasLarge(): boolean {
    return this.#store.shared().some(([, entry]) => this.#needsParts(entry));
  }

  /** @param earlier an earlier result, whose pairs are reused for each value that has changed little since */
  *encodeLarge(earlier?: EncodedItems): Steps<EncodedItems> {
    const encoded = new Map<string, Encoded>();
    for (const [key, entry] of this.#store.shared()) {
      if (!this.#needsParts(entry)) continue;
      const old = earlier?.get(key);
      if (old?.entry.codecId === entry.codecId && this.#hasChangedLittle(entry, old.entry))
        encoded.set(key, old);
      else
        encoded.set(key, {
          entry,
          pairs: yield* this.#encodeItems(key, entry, this.#namesOf(entry)),
        });
    }
    return encoded;
  }

  /**
   * All entries and then the encoded pairs in `more`.
   * @param large the result of {@link encodeLarge}. What has changed since then is added.
   */
  full(more: readonly Uint8Array[] = [], large: EncodedItems = new Map()): Uint8Array {
    const { overflow, lastState } = this.#store;
    const whole = new Map<Entry, Uint8Array>();
    const parts: Uint8Array[] = [];
    for (const [key, entry] of this.#store.shared()) {
      const earlier = large.get(key);
      if (earlier?.entry.codecId === entry.codecId && !entry.deleted) {
        const changed = this.#namesOf(entry, earlier.entry);
        parts.push(...earlier.pairs, ...this.#encodeLast(key, entry, changed));
      } else for (const pair of this.#encodeWhole(key, entry)) whole.set(entry, pair);
    }
    const state = lastState.join(whole, [...parts, ...overflow.marks(), ...more]);
    this.#options.metrics.statePulls.inc();
    this.#options.metrics.statePullsBytes.inc(state.length);
    return state;
  }

  /**
   * The part of the full state that has these keys.
   * @param lackedOf the items of a key's value that the peer may lack; undefined for all
   */
  *partial(
    keys: ReadonlySet<string>,
    lackedOf: (key: string, entry: Entry) => Iterable<string> | undefined,
  ): Steps<Uint8Array> {
    const pairs: Uint8Array[] = [];
    for (const [key, entry] of this.#store.shared().filter(([key]) => keys.has(key))) {
      const names = lackedOf(key, entry);
      if (this.#needsParts(entry)) {
        const items = yield* this.#encodeItems(key, entry, names ?? this.#namesOf(entry));
        pairs.push(...items, ...this.#encodeLast(key, entry, []));
      } else if (names) pairs.push(...this.#encodeLast(key, entry, names));
      else pairs.push(...this.#encodeWhole(key, entry));
      yield;
    }
    return joinPairs(pairs);
  }

  #needsParts({ codecId, value, deleted }: Entry): boolean {
    const { items } = this.#store.codecs.get(codecId);
    return !deleted && isLarge(items, value) && this.#options.mayUseParts?.() !== false;
  }

  /** Whether the changes fit in one part, and no item has gone without a trace. */
  #hasChangedLittle(entry: Entry, earlier: Entry): boolean {
    const { items } = this.#store.codecs.get(entry.codecId);
    if (!items?.table || hasManyChanges(items.table, entry.value, earlier.value)) return false;
    const changes = batchesOf(items, entry.value, this.#namesOf(entry, earlier), PART_BYTES);
    const isHeld = (name: string): boolean => items.bytesOf(entry.value, name) > 0;
    return (
      changes.drop(1).next().done === true &&
      Iterator.from(this.#namesOf(earlier, entry)).every(isHeld)
    );
  }

  #namesOf({ codecId, value }: Entry, earlier?: Entry): Iterable<string> {
    const table = this.#store.codecs.get(codecId).items?.table;
    return table ? namesOf(table, value, earlier?.value) : [];
  }

  *#encodeItems(key: string, entry: Entry, names: Iterable<string>): Steps<readonly Uint8Array[]> {
    const { items } = this.#store.codecs.get(entry.codecId);
    const pairs: Uint8Array[] = [];
    if (items === undefined) return pairs;
    for (const batch of batchesOf(items, entry.value, names, PART_BYTES)) {
      const pair = this.#store.publisher.encode(key, entry, items.select(entry.value, batch));
      if (pair !== undefined) pairs.push(pair);
      yield;
    }
    return pairs;
  }

  /** The pair with these items and the record of deletes; none if there is nothing to send. */
  #encodeLast(key: string, entry: Entry, names: Iterable<string>): readonly Uint8Array[] {
    const part = this.#store.codecs
      .get(entry.codecId)
      .items?.table?.partOf(entry.value, [...names]);
    const pair = part && this.#store.publisher.encode(key, entry, part);
    return pair ? [pair] : [];
  }

  /** The pair of an entry; none if it cannot be encoded. */
  #encodeWhole(key: string, entry: Entry): readonly Uint8Array[] {
    const { lastState, publisher, budgets } = this.#store;
    const pair = lastState.pairOf(entry) ?? publisher.encode(key, entry);
    if (pair === undefined) return [];
    budgets.resize(key, pair.length);
    publisher.rememberSent(pair, entry, []);
    return [pair];
  }
}
