/** A binary min-heap of events on flat arrays. An event is a time and a 32-bit number. */
export class EventQueue {
  #times = new Float64Array(1024);
  #events = new Int32Array(1024);
  #size = 0;

  /** The time of the next event; infinity if there is none. */
  get nextTime(): number {
    return this.#size === 0 ? Number.POSITIVE_INFINITY : (this.#times[0] ?? 0);
  }

  push(time: number, event: number): void {
    if (this.#size === this.#times.length) this.#grow();
    const times = this.#times;
    const events = this.#events;
    let at = this.#size++;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if ((times[parent] ?? 0) <= time) break;
      times[at] = times[parent] ?? 0;
      events[at] = events[parent] ?? 0;
      at = parent;
    }
    times[at] = time;
    events[at] = event;
  }

  /** Removes the next event. The queue must not be empty. */
  pop(): number {
    const times = this.#times;
    const events = this.#events;
    const first = events[0] ?? 0;
    const size = --this.#size;
    const time = times[size] ?? 0;
    let at = 0;
    for (let child = 1; child < size; child = 2 * at + 1) {
      if (child + 1 < size && (times[child + 1] ?? 0) < (times[child] ?? 0)) child++;
      if ((times[child] ?? 0) >= time) break;
      times[at] = times[child] ?? 0;
      events[at] = events[child] ?? 0;
      at = child;
    }
    times[at] = time;
    events[at] = events[size] ?? 0;
    return first;
  }

  #grow(): void {
    const times = new Float64Array(2 * this.#size);
    const events = new Int32Array(2 * this.#size);
    times.set(this.#times);
    events.set(this.#events);
    this.#times = times;
    this.#events = events;
  }
}
