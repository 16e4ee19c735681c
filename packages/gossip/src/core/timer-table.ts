import { assert } from '@ml/runtime';

/** A timer that is later than this means that the process was paused. */
export const PAUSE_MS = 200;

/** A callback with a deadline. */
export interface TimerRow {
  readonly deadline: number;
  readonly run: (now: number) => void;
}

/** The timers of one core. Nothing runs by itself, only when {@link TimerTable.runDue} is called. */
export class TimerTable {
  /** In the order in which they were set. There are few: one for each suspicion, and about five more. */
  readonly #rows: TimerRow[] = [];

  /** The earliest deadline, undefined when there is none. */
  get next(): number | undefined {
    return this.#earliest()?.deadline;
  }

  /** For how long, at least, the process was paused until now. 0 if no timer is more than {@link PAUSE_MS} overdue. */
  pauseMs(now: number): number {
    const lateMs = now - (this.next ?? now);
    return lateMs > PAUSE_MS ? lateMs : 0;
  }

  set(deadline: number, run: (now: number) => void): TimerRow {
    assert(Number.isFinite(deadline), `a timer cannot have the deadline ${deadline}`);
    const row = { deadline, run };
    this.#rows.push(row);
    return row;
  }

  /** Does nothing for a row that has run or was cancelled before. */
  cancel(row: TimerRow | undefined): void {
    if (row !== undefined) this.#remove(row);
  }

  /**
   * Runs all timers with a deadline up to `now`, including those that are set during this call. The earliest goes
   * first, and of equal ones the one that was set first.
   */
  runDue(now: number): void {
    for (let due = this.#due(now); due.length > 0; due = this.#due(now)) {
      for (const row of due) {
        // A timer that ran earlier in this loop may have cancelled this one.
        if (this.#remove(row)) row.run(now);
      }
    }
  }

  #due(now: number): readonly TimerRow[] {
    const due = this.#rows.filter(({ deadline }) => deadline <= now);
    return due.length > 1 ? due.sort((a, b) => a.deadline - b.deadline) : due;
  }

  #remove(row: TimerRow): boolean {
    const at = this.#rows.indexOf(row);
    if (at < 0) return false;
    this.#rows.splice(at, 1);
    return true;
  }

  #earliest(): TimerRow | undefined {
    let earliest: TimerRow | undefined;
    for (const row of this.#rows) {
      if (earliest === undefined || row.deadline < earliest.deadline) earliest = row;
    }
    return earliest;
  }
}
