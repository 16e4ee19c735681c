import type { StallableWait } from '../stall.ts';

/** How much real time a test may spend between two runs while a call waits. Test runners give up after 5 s. */
const STALL_MS = 2000;

/** The waits that a test has begun between two runs of virtual time. They end only if it starts another run. */
export class Stalls {
  readonly #waits = new Set<StallableWait>();
  readonly #errorOf: (waitingFor: string | undefined) => Error;
  #timer: NodeJS.Timeout | undefined;

  constructor(errorOf: (waitingFor: string | undefined) => Error) {
    this.#errorOf = errorOf;
  }

  /** Call it only between two runs. */
  add(wait: StallableWait): Disposable {
    this.#waits.add(wait);
    this.onStop();
    return {
      [Symbol.dispose]: () => {
        this.#waits.delete(wait);
        if (this.#waits.size === 0) this.onRun();
      },
    };
  }

  onRun(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  onStop(): void {
    if (this.#waits.size > 0) this.#timer ??= setTimeout(() => this.#reject(), STALL_MS);
  }

  #reject(): void {
    this.#timer = undefined;
    for (const wait of this.#waits) wait.reject(this.#errorOf(wait.waitingFor()));
    this.#waits.clear();
  }
}
