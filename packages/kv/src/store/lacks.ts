import type { AnyMergeable } from '../codecs/mergeable.ts';

/** A flood of keys must not fill the memory with their names. */
const MAX_KEYS = 10_000;

/** The keys of which a peer's value found no room in the store, or was evicted. */
export class Lacks {
  /** For each key one of the missing items, if that is known. */
  readonly #missing = new Map<string, string | undefined>();
  readonly #essentialKey: string | undefined;

  /** @param essentialKey the key whose lack is always remembered */
  constructor(essentialKey: string | undefined) {
    this.#essentialKey = essentialKey;
  }

  has(key: string): boolean {
    return this.#missing.has(key);
  }

  firstWith(prefix: string): string | undefined {
    return [...this.#missing.keys()].find((key) => key.startsWith(prefix));
  }

  /** @param isWhole whether `refused` is all that the peer has, and so outdates what was missing before */
  add(key: string, refused?: AnyMergeable, stored?: AnyMergeable, isWhole = false): void {
    if (this.#missing.size >= MAX_KEYS && key !== this.#essentialKey && !this.has(key)) return;
    const held = new Set(stored?.mergeContent());
    const known = isWhole ? undefined : this.#missing.get(key);
    // Not a tombstone: that may expire before it fits.
    const live = refused?.removeTombstones(undefined).value.mergeContent();
    this.#missing.set(key, live?.find((item) => !held.has(item)) ?? known);
  }

  /** A peer's whole value has been merged. That peer may be full too, so the missing item must have come. */
  onWholeValue(key: string, stored: AnyMergeable): void {
    const item = this.#missing.get(key);
    if (item === undefined || stored.mergeContent().includes(item)) this.#missing.delete(key);
  }

  delete(key: string): void {
    this.#missing.delete(key);
  }
}
