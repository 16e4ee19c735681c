import type { Random } from '@ml/runtime';
import type { Scheduler } from './node-scheduler.ts';

/** Turns vary by this share, so that busy replicas do not run in lockstep. */
const JITTER = 0.2;
/** The gap between two turns, in which due callbacks run. It is below any link's latency, so a reply arrives in a later turn. */
const GAP_MS = 0.01;

/** The event loop of an overloaded process: synchronous work, then the timers and I/O that are due, and so on. */
export class LongTurns {
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  readonly #block: () => () => void;
  #next: Disposable | undefined;
  #unblock: (() => void) | undefined;
  #turnMs = 0;

  /** @param block blocks the event loop until its result is called */
  constructor(scheduler: Scheduler, random: Random, block: () => () => void) {
    this.#scheduler = scheduler;
    this.#random = random;
    this.#block = block;
  }

  get isBlocking(): boolean {
    return this.#unblock !== undefined;
  }

  /** 0 ends the overload. */
  setLength(turnMs: number): void {
    if (turnMs === this.#turnMs) return;
    this.#turnMs = turnMs;
    this.#next?.[Symbol.dispose]();
    this.#endTurn();
  }

  #beginTurn(): void {
    const ms = this.#turnMs * (1 + JITTER * (2 * this.#random.float() - 1));
    this.#unblock = this.#block();
    this.#next = this.#scheduler.after(ms, () => this.#endTurn());
  }

  #endTurn(): void {
    this.#unblock?.();
    this.#unblock = undefined;
    if (this.#turnMs > 0) this.#next = this.#scheduler.after(GAP_MS, () => this.#beginTurn());
  }
}
