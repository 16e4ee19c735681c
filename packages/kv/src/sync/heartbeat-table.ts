import type { Heartbeat } from '../codecs/heartbeats.ts';

/** The most heartbeats in a table. It equals the default limit on a ring's instances. */
const MAX_ROWS = 10_000;

interface Row {
  readonly heartbeat: Heartbeat;
  /** When the heartbeat arrived, on the monotonic clock. */
  readonly at: number;
  /**
   * The value of `#vectors`, the count of merged vectors, when one last contained this heartbeat. If it equals the
   * present count, the sender of the latest vector has this heartbeat.
   */
  seenIn: number;
}

/**
 * The heartbeats that this member knows for one key of the store, such as a ring: the newest one of each item (ring
 * entry) that is still being written. A heartbeat is only a hash of the item's name (`id`), a checksum of its content
 * and a timestamp. So the table needs no codec, and even a member that cannot decode the ring can forward its
 * heartbeats.
 *
 * Heartbeats with the same id but different checksums get separate rows. If they shared one, a heartbeat for other
 * content with a high timestamp would occupy the row, and the item's real heartbeats would be ignored as older.
 */
export class HeartbeatTable {
  readonly #rows = new Map<number, Row>();
  #vectors = 0;

  get isEmpty(): boolean {
    return this.#rows.size === 0;
  }

  get isFull(): boolean {
    return this.#rows.size >= MAX_ROWS;
  }

  /** Returns the heartbeats that are new, and keeps them if there is room. */
  merge(vector: readonly Heartbeat[], now: number): readonly Heartbeat[] {
    const seenIn = ++this.#vectors;
    const news: Heartbeat[] = [];
    for (const heartbeat of vector) {
      const row = this.#rows.get(keyOf(heartbeat));
      if (row === undefined || heartbeat.timestamp > row.heartbeat.timestamp) {
        news.push(heartbeat);
        if (row !== undefined || !this.isFull)
          this.#rows.set(keyOf(heartbeat), { heartbeat, at: now, seenIn });
      } else if (heartbeat.timestamp === row.heartbeat.timestamp) row.seenIn = seenIn;
    }
    return news;
  }

  all(): readonly Heartbeat[] {
    return this.#where(() => true);
  }

  arrivedAfter(time: number): readonly Heartbeat[] {
    return this.#where(({ at }) => at > time);
  }

  /**
   * The heartbeats that arrived after `time`, and that the vector of the last {@link merge} did not contain. They are
   * the answer to that vector's sender.
   */
  lackedAfter(time: number): readonly Heartbeat[] {
    return this.#where(({ at, seenIn }) => at > time && seenIn !== this.#vectors);
  }

  hasArrivalBefore(time: number): boolean {
    return this.#where(({ at }) => at < time).length > 0;
  }

  forgetBefore(time: number): void {
    for (const old of this.#where(({ at }) => at < time)) this.#rows.delete(keyOf(old));
  }

  #where(matches: (row: Row) => boolean): readonly Heartbeat[] {
    const found: Heartbeat[] = [];
    for (const row of this.#rows.values()) if (matches(row)) found.push(row.heartbeat);
    return found;
  }
}

function keyOf({ id, checksum }: Heartbeat): number {
  return (Math.imul(id, 31) + checksum) | 0;
}
