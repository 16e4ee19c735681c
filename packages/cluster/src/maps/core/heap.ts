/** How a {@link Heap} orders its elements, and where each remembers its position. */
export interface HeapOrder<T> {
  isBefore(one: T, other: T): boolean;
  slotOf(element: T): number;
  setSlot(element: T, slot: number): void;
}

/** A binary min-heap that removes any element in logarithmic time. */
export class Heap<T> {
  readonly #order: HeapOrder<T>;
  readonly #elements: T[] = [];

  constructor(order: HeapOrder<T>) {
    this.#order = order;
  }

  get size(): number {
    return this.#elements.length;
  }

  get first(): T | undefined {
    return this.#elements[0];
  }

  add(element: T): void {
    this.#settle(element, this.#elements.push(element) - 1);
  }

  /** The element must be in the heap. */
  remove(element: T): void {
    const last = this.#elements.pop();
    if (last !== undefined && last !== element) this.#settle(last, this.#order.slotOf(element));
  }

  /** Puts an element into the hole at `start`, after moving the hole up or down to where the element belongs. */
  #settle(element: T, start: number): void {
    const elements = this.#elements;
    const order = this.#order;
    let hole = start;
    while (hole > 0) {
      const above = (hole - 1) >> 1;
      const parent = elements[above];
      if (parent === undefined || !order.isBefore(element, parent)) break;
      this.#place(parent, hole);
      hole = above;
    }
    for (let below = 2 * hole + 1; below < elements.length; below = 2 * hole + 1) {
      const left = elements[below];
      const right = elements[below + 1];
      const isRight = left !== undefined && right !== undefined && order.isBefore(right, left);
      const child = isRight ? right : left;
      if (child === undefined || !order.isBefore(child, element)) break;
      this.#place(child, hole);
      hole = isRight ? below + 1 : below;
    }
    this.#place(element, hole);
  }

  #place(element: T, slot: number): void {
    this.#elements[slot] = element;
    this.#order.setSlot(element, slot);
  }
}
