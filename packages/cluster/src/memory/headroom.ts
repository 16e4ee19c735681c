/** The heap is measured again when the state has changed by this share of it. */
const SAMPLE_SHARE = 1 / 256;

export interface Heap {
  /** The limit of V8's old generation, which holds all long-lived objects. */
  readonly limitBytes: number;
  /** What each generation holds, garbage included. */
  readonly used: () => { readonly oldBytes: number; readonly youngBytes: number };
}

/** Estimates how much of the heap the rest of the program leaves to the shared state. */
export class Headroom {
  readonly #heap: Heap;
  /** What the rest of the program takes, with as little garbage as the samples allow. */
  #restBytes: number = Number.POSITIVE_INFINITY;
  #afterCollections: readonly number[];
  #oldBytes = 0;
  #stateBytes: number = Number.NEGATIVE_INFINITY;

  /** @param collections after how many major collections in a row the rest must have been larger, for the estimate to rise */
  constructor(heap: Heap, collections = 1) {
    this.#heap = heap;
    this.#afterCollections = new Array(collections).fill(0);
  }

  /**
   * Samples the heap before the state is large. Otherwise {@link upTo} might see only samples that are full of garbage, because
   * a large young generation is rarely collected.
   */
  warmUp(stateBytes: number): void {
    if (!this.#isSampleDue(stateBytes)) return;
    // Whatever was promoted may be the program's. Without this, the estimate would stay at the program's size at its start.
    this.#restBytes += Math.max(0, this.#heap.used().oldBytes - this.#oldBytes);
    this.#measure(stateBytes);
  }

  /** What a state that now takes `stateBytes` can grow to before a share of the heap is in use. */
  upTo(share: number, stateBytes: number): number {
    const { limitBytes } = this.#heap;
    const step = SAMPLE_SHARE * limitBytes;
    // Near the limit each call measures, because a refusal may be due to garbage that has been collected since.
    const isNear = stateBytes + this.#restBytes + step > share * limitBytes;
    if (isNear || this.#isSampleDue(stateBytes)) this.#measure(stateBytes);
    return share * limitBytes - this.#restBytes;
  }

  #isSampleDue(stateBytes: number): boolean {
    return Math.abs(stateBytes - this.#stateBytes) > SAMPLE_SHARE * this.#heap.limitBytes;
  }

  #measure(stateBytes: number): void {
    const { oldBytes, youngBytes } = this.#heap.used();
    // Garbage alone must not refuse writes, so the estimate rises only after a major collection.
    if (oldBytes < this.#oldBytes) {
      this.#afterCollections = [...this.#afterCollections.slice(1), oldBytes - stateBytes];
      this.#restBytes = Math.max(this.#restBytes, Math.min(...this.#afterCollections));
    }
    // Count the young generation too, which holds the newest state. Otherwise a burst of writes would look like free
    // room.
    this.#restBytes = Math.min(this.#restBytes, oldBytes + youngBytes - stateBytes);
    this.#oldBytes = oldBytes;
    this.#stateBytes = stateBytes;
  }
}
