import type { AnyMergeable } from '../codecs/mergeable.ts';

/** A flood of keys must not fill the memory with their names. */
const MAX_KEYS = 10_000;

interface Lack {
  readonly codecId: string;
  /** One of the missing items, if that is known. */
  readonly item: string | undefined;
}

/** The keys of which a peer's value found no room in the store, or was evicted. */
export class Lacks {
  readonly #missing = new Map<string, Lack>();
  /** The codecs of which more keys are missing than have a name here. Any key that the store does not hold may be one. */
  readonly #unnamed = new Set<string>();
  readonly #essentialKey: string | undefined;

  /** @param essentialKey the key whose lack is always remembered */
  constructor(essentialKey: string | undefined) {
    this.#essentialKey = essentialKey;
  }

  /** @param codecId default: any */
  has(key: string, codecId?: string): boolean {
    const lack = this.#missing.get(key);
    return lack !== undefined && (codecId ?? lack.codecId) === lack.codecId;
  }

  /** Whether a key that the store does not hold may be missing, although it has no name here. */
  mayHave(key: string, codecId: string): boolean {
    return this.#unnamed.has(codecId) && key !== this.#essentialKey;
  }

  /** A missing key with the prefix, or the prefix itself if unnamed keys may have it. @param codecId default: any */
  firstWith(prefix: string, codecId?: string): string | undefined {
    for (const key of this.#missing.keys())
      if (key.startsWith(prefix) && this.has(key, codecId)) return key;
    const mayHave = codecId === undefined ? this.#unnamed.size > 0 : this.#unnamed.has(codecId);
    return mayHave ? prefix : undefined;
  }

  /** @param isWhole whether `refused` is all that the peer has, and so outdates what was missing before */
  add(
    key: string,
    codecId: string,
    refused?: AnyMergeable,
    stored?: AnyMergeable,
    isWhole = false,
  ): void {
    const known = isWhole ? undefined : this.#missing.get(key)?.item;
    this.#missing.delete(key);
    // The store's own limit bounds the names of the keys that it holds.
    if (this.#missing.size >= MAX_KEYS && stored === undefined && key !== this.#essentialKey) {
      this.#unnamed.add(codecId);
      return;
    }
    const held = new Set(stored?.mergeContent());
    // Not a tombstone: that may expire before it fits.
    const live = refused?.removeTombstones(undefined).value.mergeContent();
    this.#missing.set(key, { codecId, item: live?.find((item) => !held.has(item)) ?? known });
  }

  /** The store holds a key that it did not hold before. That may be only a part of an unnamed one. */
  onCreated(key: string, codecId: string): void {
    if (this.mayHave(key, codecId) && !this.has(key))
      this.#missing.set(key, { codecId, item: undefined });
  }

  /** A peer's whole value has been merged. That peer may be full too, so the missing item must have come. */
  onWholeValue(key: string, stored: AnyMergeable): void {
    const item = this.#missing.get(key)?.item;
    if (item === undefined || stored.mergeContent().includes(item)) this.#missing.delete(key);
  }

  delete(key: string): void {
    this.#missing.delete(key);
  }
}
