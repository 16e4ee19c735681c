import type { Clock } from '@ml/runtime';
import type { WriteClock } from '../members/write-clock.ts';
import { type History, mergeHistories, NO_HISTORY } from './core/history.ts';
import type { Table } from './core/table.ts';

/** Keeps the {@link History} of this member's table: its own lifetime, and the histories of the copies that it has merged. */
export class Chronicle {
  readonly #clock: Clock;
  readonly #writeClock: WriteClock;
  readonly #table: Table;
  #history: History = NO_HISTORY;
  #readAt: number;

  constructor(clock: Clock, writeClock: WriteClock, table: Table) {
    this.#clock = clock;
    this.#writeClock = writeClock;
    this.#table = table;
    this.#readAt = clock.now();
  }

  /** Call it regularly while the table has entries: a jump of the write clock costs the time since the last call. */
  read(): History {
    const [now, to] = [this.#clock.now(), this.#writeClock.read()];
    // Only time that has passed counts, not what the write clock has skipped.
    const from = Math.floor(to - (now - this.#readAt));
    this.#readAt = now;
    this.add({ spans: [[from, Math.ceil(to)]], forgotten: this.#table.forgotten });
    return this.#history;
  }

  /** The table now has all that a copy with this history had. */
  add(history: History): void {
    this.#history = mergeHistories(this.#history, history);
  }

  /** The table has missed a write, so a key that it lacks proves nothing. */
  clear(): void {
    this.#history = NO_HISTORY;
    this.#readAt = this.#clock.now();
  }
}
