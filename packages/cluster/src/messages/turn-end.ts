import type { Timers } from '@ml/runtime';

/**
 * Runs the features' batching tasks together, after the I/O of the current event-loop turn. All that they send to a
 * member then shares one socket write, which is the main cost of a small message.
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
