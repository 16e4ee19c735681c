import { BoundedMap } from '@ml/runtime/internal';
import type { Generation, Saved } from './store.ts';

/** Longer than the time between two saves of a running member, and than a transaction, whose rows carry its start. */
const WINDOW_MS = 15_000;
/** How long before a member is declared dead its writes may have stopped arriving. */
const UNDELIVERED_MS = 60_000;
/** A member that starts or stops saves without replicating for a moment. One that saves for this long is reported. */
const REPORT_AFTER_MS = 10_000;
const MAX_DEPARTED = 1024;

/** How far a member has followed its database, by the database's clock. */
export interface Position {
  /** When the member last read the database's list of writers. */
  readonly lookedAt: number;
  /** Rows that were saved since then may be missing from its table. */
  readonly unreadSince: number | undefined;
}

/** Watches for members that save to this member's database without sending it their writes. Their rows have to be read. */
export class UnreplicatedWriters implements Position {
  lookedAt = 0;
  unreadSince: number | undefined;
  /** Members that have handed their writes over. */
  readonly #departed = new BoundedMap<string, true>(MAX_DEPARTED);
  #marks = 0;
  #writers: ReadonlyMap<string, Generation> = new Map();
  /**
   * The unreplicated writers that were running at the last check, each with the time of its first save that was seen.
   */
  #running: ReadonlyMap<string, number> = new Map();

  /** The next check has to list the members that have saved since this time. */
  get writersSince(): number {
    return this.lookedAt - WINDOW_MS;
  }

  /** Whether an unreplicated writer has saved recently, and was not stopping then. It may have crashed since. */
  get mayBeRunning(): boolean {
    return this.#running.size > 0;
  }

  /** The unreplicated writers that have kept saving for `REPORT_AFTER_MS`. */
  get lasting(): readonly string[] {
    const lasts = ([id, since]: readonly [string, number]): boolean =>
      (this.#writers.get(id)?.at ?? since) - since >= REPORT_AFTER_MS;
    return [...this.#running].filter(lasts).map(([id]) => id);
  }

  /** Continues from a position, after the table has copied a peer that was there, or has read the whole database. */
  resume({ lookedAt, unreadSince }: Position): void {
    this.lookedAt = lookedAt;
    this.unreadSince = unreadSince;
    this.#writers = new Map();
  }

  onGone(id: string, hasLeft: boolean): void {
    if (hasLeft) this.#departed.set(id, true);
    else this.#markUnread(this.lookedAt - UNDELIVERED_MS);
  }

  /**
   * Calls `readSince` for the unread rows, if there are any.
   *
   * @throws what `readSince` throws
   */
  async read(readSince: (time: number) => Promise<void>): Promise<void> {
    const marks = this.#marks;
    if (this.unreadSince !== undefined) await readSince(this.unreadSince);
    if (this.#marks === marks) this.unreadSince = undefined;
  }

  /**
   * Checks the database's list of writers for unreplicated ones.
   *
   * @param isPeer whether a member's writes reach this one by replication
   * @param wasAbsent whether this member was paused or declared dead, so that it may have missed a leaving member's
   * handover
   */
  see({ after, writers }: Saved, isPeer: (id: string) => boolean, wasAbsent: boolean): void {
    const running = new Map<string, number>();
    for (const [id, { count, at, hasStopped }] of writers) {
      if (isPeer(id) || (!wasAbsent && this.#departed.get(id))) continue;
      const known = this.#writers.get(id);
      // The earlier of the two, because the database's clock can be set back.
      if (known === undefined ? at >= this.lookedAt : count !== known.count)
        this.#markUnread(Math.min(this.lookedAt, at) - WINDOW_MS);
      if (!hasStopped && after.at - at < WINDOW_MS) running.set(id, this.#running.get(id) ?? at);
    }
    this.#running = running;
    this.#writers = writers;
    this.lookedAt = after.at;
  }

  #markUnread(since: number): void {
    this.#marks += 1;
    this.unreadSince = Math.min(this.unreadSince ?? since, since);
  }
}
