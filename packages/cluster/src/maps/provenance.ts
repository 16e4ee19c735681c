import type { Clock } from '@ml/runtime';
import type { WriteClock } from '../members/write-clock.ts';
import { type History, mergeHistories, NO_HISTORY } from './core/history.ts';
import { type Lineage, mergeLineages, type Timeline, withTimelines } from './core/lineage.ts';
import type { Table } from './core/table.ts';

/** Keeps the {@link History} and the {@link Lineage} of this member's table: its own lifetime, and those of the copies that it has merged. */
export class Provenance {
  readonly #clock: Clock;
  readonly #writeClock: WriteClock;
  readonly #table: Table;
  #history: History = NO_HISTORY;
  #lineage: Lineage | undefined;
  #readAt: number;

  constructor(clock: Clock, writeClock: WriteClock, table: Table) {
    this.#clock = clock;
    this.#writeClock = writeClock;
    this.#table = table;
    this.#readAt = clock.now();
  }

  /** Undefined until this member or a peer has opened a database. */
  get lineage(): Lineage | undefined {
    if (this.#lineage === undefined) return undefined;
    const [id, from, until] = this.#lineage.current;
    const now = Math.ceil(this.#writeClock.read());
    return { ...this.#lineage, current: [id, from, Math.max(until, now)] };
  }

  /** Whether the cluster has never held an item. */
  get isBlank(): boolean {
    return this.#table.isEmpty && this.#table.refused === 0 && this.read().forgotten === 0;
  }

  /** Begins the timeline of a cold start. */
  branch(id: string, hasSiblings: boolean): void {
    const now = Math.floor(this.#writeClock.read());
    this.#lineage = { current: [id, now, now + 1], past: [], hasSiblings };
  }

  /** Merges the lineage of a peer with which the table now replicates. */
  join(lineage: Lineage | undefined): void {
    if (lineage !== undefined) this.#lineage = mergeLineages(this.lineage ?? lineage, lineage);
  }

  /** The table gets the writes of these timelines from a database. */
  inherit(timelines: readonly Timeline[]): void {
    this.#lineage &&= withTimelines(this.#lineage, timelines);
  }

  /**
   * Extends the history up to now, and returns it. Call it regularly while the table has entries, because a jump of the
   * write clock drops the period since the last call from the history.
   */
  read(): History {
    const [now, to] = [this.#clock.now(), this.#writeClock.read()];
    // Only time that has passed counts, not what the write clock has skipped.
    const from = Math.floor(to - (now - this.#readAt));
    this.#readAt = now;
    this.add({ spans: [[from, Math.ceil(to)]], forgotten: this.#table.forgotten });
    return this.#history;
  }

  /** Adds the history of a copy whose items the table now has. */
  add(history: History): void {
    this.#history = mergeHistories(this.#history, history);
  }

  /** Forgets the history, because the table has missed a write. A key that it lacks is then no evidence of a delete. */
  clear(): void {
    this.#history = NO_HISTORY;
    this.#readAt = this.#clock.now();
  }
}
