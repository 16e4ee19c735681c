import type { Timers } from '@ml/runtime';

/**
 * Runs the features' batching together, when the event loop has handled the I/O of its current turn. So all that they send
 * to a member shares one write, and a write costs more than the rest of a small message.
 */
export class TurnEnd {
  readonly #timers: Timers;
  readonly #tasks = new Set<() => void>();
  #isScheduled: boolean = false;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** The task must not throw. */
  add(task: () => void): Disposable {
    if (!this.#isScheduled) this.#timers.after(0, () => this.#run());
    this.#isScheduled = true;
    this.#tasks.add(task);
    return { [Symbol.dispose]: () => this.#tasks.delete(task) };
  }

  #run(): void {
    for (const task of this.#tasks) task();
    this.#tasks.clear();
    this.#isScheduled = false;
  }
}
