import type { Heartbeat } from '../codecs/heartbeats.ts';

/** As the default limit of a ring's instances. */
const MAX_ROWS = 10_000;

interface Row {
  heartbeat: Heartbeat;
  /** When it arrived, on the monotonic clock. */
  at: number;
  sends: number;
  isOverdue: boolean;
}

/** The newest heartbeat of each running writer of one key. It needs no codec, so every member can forward vectors. */
export class HeartbeatTable {
  readonly #rows = new Map<number, Row>();

  get isEmpty(): boolean {
    return this.#rows.size === 0;
  }

  get isFull(): boolean {
    return this.#rows.size >= MAX_ROWS;
  }

  all(): readonly Heartbeat[] {
    return Array.from(this.#rows.values(), ({ heartbeat }) => heartbeat);
  }

  /** Keeps those that are newer. Returns whether one has the timestamp of the known one, but other content. */
  note(heartbeats: readonly Heartbeat[], now: number): boolean {
    let hasTie = false;
    for (const heartbeat of heartbeats) {
      const known = this.#rows.get(heartbeat.id)?.heartbeat;
      hasTie ||= known?.timestamp === heartbeat.timestamp && known.checksum !== heartbeat.checksum;
      if (known === undefined ? this.isFull : heartbeat.timestamp <= known.timestamp) continue;
      this.#rows.set(heartbeat.id, { heartbeat, at: now, sends: 0, isOverdue: false });
    }
    return hasTie;
  }

  /** The next vector: those that arrived after `since`, and have been in fewer than `maxSends` vectors. */
  take(since: number, maxSends: number): readonly Heartbeat[] {
    const vector: Heartbeat[] = [];
    for (const row of this.#rows.values())
      if (row.at > since && row.sends++ < maxSends) vector.push(row.heartbeat);
    return vector;
  }

  /**
   * Whether a writer has newly been silent since `since`. Its row stays for `keepMs` more, or a late vector would bring it
   * back as news.
   */
  expire(since: number, keepMs: number): boolean {
    let isAnyNew = false;
    for (const row of this.#rows.values()) {
      if (row.at >= since) continue;
      isAnyNew ||= !row.isOverdue;
      row.isOverdue = true;
      if (row.at < since - keepMs) this.#rows.delete(row.heartbeat.id);
    }
    return isAnyNew;
  }
}
