/** A scheduled event. Of two events at the same time, the one with the smaller order comes first. */
export interface QueuedEvent {
  readonly timeUs: number;
  readonly order: number;
}

/** The events of a simulation, as a binary heap. */
export class EventQueue<E extends QueuedEvent> {
  readonly #heap: E[] = [];

  /** The next event. It stays in the queue. */
  get next(): E | undefined {
    return this.#heap[0];
  }

  [Symbol.iterator](): Iterator<E> {
    return this.#heap.values();
  }

  add(event: E): void {
    let at = this.#heap.length;
    while (at > 0) {
      const parentAt = (at - 1) >> 1;
      const parent = this.#heap[parentAt];
      if (parent === undefined || isBefore(parent, event)) break;
      this.#heap[at] = parent;
      at = parentAt;
    }
    this.#heap[at] = event;
  }

  /** Removes the next event. */
  removeNext(): void {
    const last = this.#heap.pop();
    const size = this.#heap.length;
    if (last === undefined || size === 0) return;
    let at = 0;
    for (;;) {
      const leftAt = 2 * at + 1;
      const left = this.#heap[leftAt];
      if (left === undefined) break;
      const right = this.#heap[leftAt + 1];
      const rightIsNext = right !== undefined && isBefore(right, left);
      const child = rightIsNext ? right : left;
      if (isBefore(last, child)) break;
      this.#heap[at] = child;
      at = rightIsNext ? leftAt + 1 : leftAt;
    }
    this.#heap[at] = last;
  }
}

function isBefore(a: QueuedEvent, b: QueuedEvent): boolean {
  return a.timeUs < b.timeUs || (a.timeUs === b.timeUs && a.order < b.order);
}
