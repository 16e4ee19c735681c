/** One item of a value, reduced to what a heartbeat vector carries. */
export interface Heartbeat {
  /** A signed 32-bit hash of the item's name. */
  readonly id: number;
  /** A signed 32-bit hash of all of the item but its timestamp. */
  readonly checksum: number;
  readonly timestamp: number;
}

/** Lets the store gossip only the timestamps of items that are rewritten regularly, as the entries of a ring are. K-81 */
export interface HeartbeatCodec<T> {
  /** Those of all items but tombstones. */
  of(value: T): readonly Heartbeat[];
  /**
   * Applies the heartbeats that are newer than their items. `change` has the items that match, with their new timestamps.
   * `missing` has the ids of those that are absent, differ or are tombstones, and may have those that differ at the same timestamp.
   */
  raise(
    value: T,
    heartbeats: readonly Heartbeat[],
  ): { readonly change: T | undefined; readonly missing: readonly number[] };
  /** Only the items with these ids. */
  select(value: T, ids: ReadonlySet<number>): T;
}

/** How a program writes its heartbeats under one key. */
export interface HeartbeatWriter {
  readonly periodMs: number;
  /** How long one may take to reach all members. Below a second, they are broadcast. */
  readonly maxDelayMs: number;
  hasEnded(): boolean;
  /**
   * Whether another process has recently written the same item. Each heartbeat then carries the whole item, because a vector
   * only updates the timestamp of a copy with the same content.
   */
  isContested?(): boolean;
}
