import { encodeKeyValuePair, type KeyValuePair } from '../codecs/key-value-pair.ts';

/** The codec id of the pair that marks a full state as incomplete. Its value lists the ids of the codecs concerned, a line each. */
export const OVERFLOW_MARK = 'ml-overflow';

/** The codecs whose values a store may lack, because it had no room for a peer's write. Reads of those codecs reject. */
export class Overflow {
  readonly #codecIds = new Set<string>();
  readonly #onNew: (codecId: string) => void;
  #refusals = 0;

  constructor(onNew: (codecId: string) => void) {
    this.#onNew = onNew;
  }

  /** Counts the calls of {@link add}. */
  get refusals(): number {
    return this.#refusals;
  }

  /** Whether the store may lack values of this codec or, without an id, of any codec. */
  has(codecId?: string): boolean {
    return codecId === undefined ? this.#codecIds.size > 0 : this.#codecIds.has(codecId);
  }

  add(codecId: string): void {
    this.#refusals += 1;
    if (this.#codecIds.has(codecId)) return;
    this.#codecIds.add(codecId);
    this.#onNew(codecId);
  }

  /** Call it when the store has merged all that its peers hold. */
  clear(): void {
    this.#codecIds.clear();
  }

  /** The pairs to add to a full state, so that a newcomer which copies it knows which codecs the state is incomplete for. */
  marks(): readonly Uint8Array[] {
    if (!this.has()) return [];
    const value = new TextEncoder().encode([...this.#codecIds].join('\n'));
    const mark = { key: 'ml/overflow', codec: OVERFLOW_MARK, value };
    return [encodeKeyValuePair({ ...mark, deleted: false, updateTimeMillis: undefined })];
  }
}

/** The ids in one of {@link Overflow.marks}. */
export function codecsInMark({ value }: KeyValuePair): readonly string[] {
  return new TextDecoder().decode(value).split('\n');
}
