/** Options of a write to a map. */
export interface MapWriteOptions {
  /**
   * Resolve only when every other member has the write, or has been declared dead. Then the next request may go to any of
   * them. Default false: resolve when this member has it.
   */
  readonly waitForReplicas?: boolean | undefined;
  /**
   * The timeout of `waitForReplicas`, in milliseconds; 0: none. After a timeout the write still stands and replicates.
   * Default: not set, which means 10 s, and longer while a member is busy.
   */
  readonly timeoutMs?: number | undefined;
  /** Aborts the wait. If it is already aborted, nothing is written. */
  readonly signal?: AbortSignal | undefined;
}

/** Options of {@link ClusterMap.set}. */
export interface MapSetOptions extends MapWriteOptions {
  /** The item expires after this many milliseconds, regardless of clock skew. Default: never. */
  readonly ttlMs?: number | undefined;
}

/** A change of this member's copy of a map, whoever wrote it. */
export type MapChange<T> =
  | { readonly type: 'set'; readonly key: string; readonly value: T }
  /** The item was deleted, or has expired within the last second. */
  | { readonly type: 'delete'; readonly key: string }
  /** The reader was too slow and missed `count` changes at this place. Read {@link ClusterMap.entries} again. */
  | { readonly type: 'dropped'; readonly count: number };

/**
 * A map of JSON values of which every member has a copy. It is eventually consistent: the last write of a key wins.
 *
 * Reads are local. On a new member they wait until it has caught up, and reject with `NotReadyInTimeError` after
 * `loadTimeoutMs`, or at once while the member has no memory for the others' items. Once the cluster is closed, calls reject with `KvClosedError`.
 */
export interface ClusterMap<T> {
  /** A copy of the value. The schema is not applied: during a deploy, another version of your program may have written it. */
  get(key: string): Promise<T | undefined>;
  has(key: string): Promise<boolean>;
  /** The number of items. */
  size(): Promise<number>;
  /**
   * Stores a value, and replaces the TTL that the item had.
   * @throws {MapValueError} when it does not fit the schema, or cannot be written as JSON
   * @throws {MapLimitError} when the item or the map would be too large, or the memory budget is used up
   * @throws {TimeoutError} when `waitForReplicas` is set and a member has not acknowledged in time
   * @throws {MapLimitError} also when `waitForReplicas` is set and a member has no memory for the write, which then stands
   */
  set(key: string, value: T, options?: MapSetOptions): Promise<void>;
  /**
   * Makes an item expire `ttlMs` from now. False if there is no such item. Unlike reading and setting it again, this
   * never undoes a concurrent `set` or `delete`.
   */
  touch(key: string, ttlMs: number): Promise<boolean>;
  /**
   * Deletes an item. The delete also wins over an earlier write that has not arrived yet. @throws {TimeoutError} as
   * {@link set}
   */
  delete(key: string, options?: MapWriteOptions): Promise<void>;
  /** A copy of all items as they are when it resolves. It takes O(n) time, in several turns of the event loop. */
  entries(): Promise<ReadonlyMap<string, T>>;
  /**
   * {@link entries} now, and again after each change; a slow reader skips to the newest. For a large map, use
   * {@link changes}.
   */
  watch(options?: {
    readonly signal?: AbortSignal | undefined;
  }): AsyncIterable<ReadonlyMap<string, T>>;
  /** Each change from this call on. Up to 10,000 are buffered for a slow reader. Ends when the cluster is closed. */
  changes(options?: {
    readonly signal?: AbortSignal | undefined;
  }): AsyncIterableIterator<MapChange<T>>;
}
