/**
 * One item of a value, reduced to what a *heartbeat vector* carries. A heartbeat vector is a compact message that lists
 * the newest timestamp of each item, and is gossiped instead of the whole items.
 */
export interface Heartbeat {
  /** A signed 32-bit hash of the item's name. */
  readonly id: number;
  /** A signed 32-bit hash of all of the item but its timestamp. */
  readonly checksum: number;
  readonly timestamp: number;
}

/** Lets the store gossip only the timestamps of items that are rewritten regularly, as the entries of a ring are. */
export interface HeartbeatCodec<T> {
  /** The heartbeats of all items except tombstones. */
  of(value: T): readonly Heartbeat[];
  /**
   * Applies the heartbeats that are newer than their items, and returns:
   * - `change`: the items whose checksums match, with their new timestamps.
   * - `missing`: the ids of the items that must be fetched whole. Those are the items with a newer heartbeat that are
   *   absent here, have another checksum or are tombstones. Items with the same timestamp but another checksum may be
   *   listed too.
   */
  raise(
    value: T,
    heartbeats: readonly Heartbeat[],
  ): { readonly change: T | undefined; readonly missing: readonly number[] };
  /** Only the items with these ids. */
  select(value: T, ids: ReadonlySet<number>): T;
  /**
   * The tombstones, and the items whose ids are not among these. With it, a member relays only the tombstones that a
   * push/pull has brought, and not the other changed items, which vectors carry.
   */
  omit?(value: T, ids: ReadonlySet<number>): T;
}

/** How a program writes its heartbeats under one key. */
export interface HeartbeatWriter {
  readonly periodMs: number;
  /**
   * How long a heartbeat may take to reach all members. If this is below a second, heartbeats are broadcast instead of
   * sent in vectors.
   */
  readonly maxDelayMs: number;
  hasEnded(): boolean;
  /**
   * Whether each heartbeat must carry the whole item. A vector only updates the timestamp of a copy with the same content,
   * and leaves it to the other members to request the item. That is not enough while another process writes the same
   * item, or while no request can reach this member.
   */
  needsWholeItem?(): boolean;
}
