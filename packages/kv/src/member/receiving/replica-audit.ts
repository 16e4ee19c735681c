import type { Runtime } from '@ml/runtime';
import type { DecodedPair } from '../../codecs/full-state.ts';
import type { KeyValuePair } from '../../codecs/key-value-pair.ts';
import type { AnyMergeable } from '../../codecs/mergeable.ts';
import type { Entry } from '../../store/entries.ts';
import type { KvStore } from '../../store/store.ts';
import { atOnce } from '../../store/turns.ts';
import type { Pulled, PulledState } from '../joining/state-puller.ts';

/**
 * An item is dropped only if this many members lack it, or if all members have answered. One member is not enough,
 * because it may have just started.
 */
const WITNESSES = 3;
/**
 * If none of the members that answered has a key at all, it is dropped only after it has not changed here for this
 * long. A key that other members still hold keeps changing, as a ring does with each heartbeat. The wait is skipped if
 * all members have answered.
 */
const IDLE_MS = 300_000;

/** The names of the items of each key, without tombstones. */
export type LiveItems = ReadonlyMap<string, readonly string[]>;

export function liveItems({ value, deleted }: Entry): readonly string[] {
  return deleted ? [] : value.removeTombstones(undefined).value.mergeContent();
}

/**
 * Finds the items that an observer's replica still has although the cluster has dropped them, for example because the
 * observer missed a tombstone that has since expired. No merge removes them, as nobody has a tombstone. K-65
 */
export class ReplicaAudit {
  readonly #store: KvStore;
  readonly #items: LiveItems;
  readonly #runtime: Pick<Runtime, 'clock' | 'log'>;
  readonly #decoded = new Map<KeyValuePair, AnyMergeable | undefined>();

  constructor(store: KvStore, items: LiveItems, runtime: Pick<Runtime, 'clock' | 'log'>) {
    this.#store = store;
    this.#items = items;
    this.#runtime = runtime;
  }

  /** Whether these states are enough to decide, for every item, whether the cluster still has it. */
  isDecided(states: readonly PulledState[]): boolean {
    return [...this.#items.keys()].every((key) => {
      const values = this.#valuesOf(key, states);
      return values.length >= WITNESSES || this.#unconfirmed(key, values).length === 0;
    });
  }

  /** Replaces each value that has an item which the cluster no longer has with the cluster's version of that value. */
  apply(
    { states, haveAllAnswered }: Pulled,
    isObserved: (key: string, codecId: string) => boolean,
  ): void {
    // No member has sent any of the keys, so only other observers are left, and the cluster is probably down. The
    // replica is kept as it is, because the last known state helps an operator to understand the outage.
    if (states.length === 0) return;
    const nowUnixMs = this.#runtime.clock.unixMs();
    for (const key of this.#items.keys()) {
      const values = this.#valuesOf(key, states);
      const stale = this.#unconfirmed(key, values);
      // Skips a key that is no longer observed, because a program may have begun to write it meanwhile.
      if (stale.length === 0 || !isObserved(key, this.#store.get(key)?.codecId ?? '')) continue;
      const isIdle = nowUnixMs - (this.#store.changedUnixMs(key) ?? 0) > IDLE_MS;
      if (!haveAllAnswered && (isIdle ? states : values).length < WITNESSES) continue;
      const merged = values.reduce<AnyMergeable | undefined>(
        (all, value) => all?.merge(value, { localCas: false, nowUnixMs }).value ?? value,
        undefined,
      );
      this.#store.replace(key, merged);
      this.#runtime.log.info(
        { key, items: stale.length },
        'dropped items that the cluster no longer has',
      );
    }
  }

  #unconfirmed(key: string, values: readonly AnyMergeable[]): readonly string[] {
    const entry = this.#store.get(key);
    const ours = new Set(entry && liveItems(entry));
    const theirs = new Set(values.flatMap((value) => value.mergeContent()));
    return (this.#items.get(key) ?? []).filter((item) => ours.has(item) && !theirs.has(item));
  }

  #valuesOf(key: string, states: readonly PulledState[]): readonly AnyMergeable[] {
    return states.flatMap((state) => {
      const [{ pair } = {}, ...rest] = state.get(key) ?? [];
      if (pair === undefined || pair.codec !== this.#store.get(key)?.codecId) return [];
      if (!this.#decoded.has(pair)) this.#decoded.set(pair, this.#decode(pair, rest));
      return this.#decoded.get(pair) ?? [];
    });
  }

  #decode(pair: KeyValuePair, rest: readonly DecodedPair[]): AnyMergeable | undefined {
    try {
      return atOnce(this.#store.codecs.decodeParts(pair, rest, this.#runtime.clock.unixMs()));
    } catch (_reportedByTheMerge) {
      return undefined;
    }
  }
}
