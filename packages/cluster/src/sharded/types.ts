import type { StandardSchema } from '../encoding/standard-schema.ts';

/** Options of `Cluster.shardedMap`. Give all processes the same. */
export interface ShardedMapOptions<T = unknown> {
  /** A Standard Schema (zod, valibot, …) that validates each value before it is written. */
  readonly schema?: StandardSchema<T>;
  /** How many further members hold a copy of each key, 0 to 4. Each costs as much memory again. Default 1. */
  readonly backups?: number;
  /** Memory for the keys and copies that this process holds, at about 200 bytes plus key and value. Default 256 MiB. */
  readonly maxBytes?: number;
  /**
   * Makes it a cache: when full it evicts the least recently used keys instead of refusing writes, and it drops its values
   * after a partition or a pause in which they may have changed. Default false.
   */
  readonly evict?: boolean;
}

/** Options of a write to a sharded map. */
export interface ShardedWriteOptions {
  /** The key expires after this many milliseconds. Default: never. */
  readonly ttlMs?: number;
}

/**
 * A map in which each key lives at one member, its owner, which orders the operations on it. Values are what a message can
 * hold. One crash neither loses a value nor lets it be taken twice. In a partition each side has an owner.
 *
 * An operation costs a round trip. It waits while its key moves, and rejects with `RemoteError` after 12 s, or with
 * `TimeoutError` if the owner is silent for 5 s; it may then have taken effect.
 */
export interface ShardedMap<T> {
  /** A copy of the value. A counter reads as its number. */
  get(key: string): Promise<T | undefined>;
  has(key: string): Promise<boolean>;
  /**
   * Stores a value, and resolves when the backups have it. False if `ifAbsent` found a value.
   * @throws {MapValueError} @throws {MapLimitError} when the value is too large or the map is full
   */
  set(
    key: string,
    value: T,
    options?: ShardedWriteOptions & { readonly ifAbsent?: boolean },
  ): Promise<boolean>;
  /** Gets and deletes: of several callers, one gets the value. */
  take(key: string): Promise<T | undefined>;
  /** False if there was no value. */
  delete(key: string): Promise<boolean>;
  /**
   * Adds `by` (default 1) to a number, which starts at 0. Only the first increment sets the expiry. The result's `ttlMs` is
   * the time that is left, or `Infinity`. A crash can lose the last 100 ms of increments.
   * @throws {MapValueError} when the key holds something else @throws {MapLimitError}
   */
  increment(
    key: string,
    options?: ShardedWriteOptions & { readonly by?: number },
  ): Promise<{ readonly value: number; readonly ttlMs: number }>;
  /**
   * The value of a key. On a miss, `load` runs in one process, and the other callers wait for it for up to a minute. If the
   * key is written meanwhile, the result is not stored.
   * @throws what `load` throws; in the processes that waited, as a `RemoteError`
   */
  fill(key: string, load: () => T | Promise<T>, options?: ShardedWriteOptions): Promise<T>;
  /** Deletes all keys. */
  clear(): Promise<void>;
}
