/** The heap is measured again when the state has changed by this share of it. */
const SAMPLE_SHARE = 1 / 256;

/** V8's old space, where all that lasts ends up. */
export interface Heap {
  readonly limitBytes: number;
  /** Includes garbage. */
  readonly usedBytes: () => number;
}

/** Estimates how much of the heap the rest of the program leaves to the shared state. */
export class Headroom {
  readonly #heap: Heap;
  /** The least that the rest has taken since the last major collection that was noticed. */
  #restBytes: number = Number.POSITIVE_INFINITY;
  #usedBytes = 0;
  #stateBytes: number = Number.NEGATIVE_INFINITY;

  constructor(heap: Heap) {
    this.#heap = heap;
  }

  /** What a state that now takes `stateBytes` can grow to before a share of the heap is in use. */
  upTo(share: number, stateBytes: number): number {
    const { limitBytes } = this.#heap;
    const step = SAMPLE_SHARE * limitBytes;
    // Near the limit each call measures, because a refusal may be due to garbage that has been collected since.
    const isNear = stateBytes + this.#restBytes + step > share * limitBytes;
    if (isNear || Math.abs(stateBytes - this.#stateBytes) > step) this.#measure(stateBytes);
    return share * limitBytes - this.#restBytes;
  }

  #measure(stateBytes: number): void {
    const usedBytes = this.#heap.usedBytes();
    const restBytes = usedBytes - stateBytes;
    const wasCollected = usedBytes < this.#usedBytes;
    this.#restBytes = wasCollected ? restBytes : Math.min(this.#restBytes, restBytes);
    this.#usedBytes = usedBytes;
    this.#stateBytes = stateBytes;
  }
}
