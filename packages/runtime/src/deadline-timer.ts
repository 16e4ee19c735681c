import type { Clock, Timer } from './runtime.ts';

/** The longest delay that setTimeout accepts. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

/** The timeouts of a platform, and the clock that they are checked against. */
export interface Timeouts<Handle> {
  readonly clock: Clock;
  readonly set: (run: () => void, ms: number) => Handle;
  readonly clear: (handle: Handle) => void;
}

/** A timeout that never fires before its deadline, however far away that is. */
export class DeadlineTimer<Handle> implements Timer {
  readonly deadline: number;
  readonly #timeouts: Timeouts<Handle>;
  readonly #run: () => void;
  #handle: Handle;

  constructor(timeouts: Timeouts<Handle>, ms: number, run: () => void) {
    this.#timeouts = timeouts;
    this.#run = run;
    this.deadline = timeouts.clock.now() + ms;
    this.#handle = this.#set(ms);
  }

  [Symbol.dispose](): void {
    this.#timeouts.clear(this.#handle);
  }

  #set(leftMs: number): Handle {
    return this.#timeouts.set(() => this.#fire(), Math.min(Math.ceil(leftMs), MAX_TIMEOUT_MS));
  }

  #fire(): void {
    const leftMs = this.deadline - this.#timeouts.clock.now();
    // It can be too early: by a fraction of a millisecond, or because the delay was too long for setTimeout.
    if (leftMs > 0) this.#handle = this.#set(leftMs);
    else this.#run();
  }
}
