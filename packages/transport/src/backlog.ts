import type { Runtime } from '@ml/runtime';

/**
 * The least time between the starts of two measurements of the queue. A measurement makes the event loop run two extra
 * turns (iterations), which is too much to spend on each packet.
 */
const COUNT_INTERVAL_MS = 500;

/**
 * Detects input that queues up in the kernel. In one turn (iteration) of the event loop, libuv accepts at most one
 * connection and reads at most 32 datagrams from a socket. Node.js cannot tell how many are still waiting. But a turn
 * that takes fewer than that maximum has emptied the queue, so a run of turns that take the maximum indicates a backlog.
 */
export class Backlog {
  readonly #runtime: Runtime;
  readonly #perTurn: number;
  /** The connections or datagrams that were taken from the kernel in this turn of the event loop. */
  #taken = 0;
  /** The number of consecutive full turns. A turn is full if it took as many connections or datagrams as libuv allows. */
  #fullTurns = 0;
  /** When the first of the consecutive full turns began. Undefined while no turn is being counted. */
  #startedAt: number | undefined;
  #nextCountAt: number = Number.NEGATIVE_INFINITY;

  constructor(runtime: Runtime, perTurn: number) {
    this.#runtime = runtime;
    this.#perTurn = perTurn;
  }

  /** Since when the queue has not been seen empty. Undefined unless two turns in a row were full. */
  get since(): number | undefined {
    const isFull = this.#taken >= this.#perTurn;
    return this.#fullTurns + Number(isFull) >= 2 ? this.#startedAt : undefined;
  }

  /** The number of consecutive full turns before this one. */
  get fullTurns(): number {
    return this.#fullTurns;
  }

  /** Counts one connection or datagram. */
  take(): void {
    if (this.#startedAt === undefined) {
      const now = this.#runtime.clock.now();
      if (now < this.#nextCountAt) return;
      this.#startedAt = now;
      this.#nextCountAt = now + COUNT_INTERVAL_MS;
      this.#runtime.timers.after(0, this.#endTurn);
    }
    this.#taken += 1;
  }

  readonly #endTurn = (): void => {
    if (this.#taken >= this.#perTurn) {
      this.#fullTurns += 1;
      this.#runtime.timers.after(0, this.#endTurn);
    } else {
      this.#fullTurns = 0;
      this.#startedAt = undefined;
    }
    this.#taken = 0;
  };
}
