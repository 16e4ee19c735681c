/**
 * Reads and writes values of one type by key. A gossiped store is eventually consistent: each member has a replica, and
 * others usually see a change within half a second.
 */
export interface KvClient<T> {
  /**
   * For how many milliseconds changes may have gone unread because this process is busy. Only the clients of gossiped
   * stores have this function.
   */
  readonly behindMs?: (() => number) | undefined;
  /**
   * The value of a key as this member knows it, without tombstones; `undefined` if the key does not exist or was deleted.
   */
  get(key: string): Promise<T | undefined>;
  /** Keys that start with `prefix`, in no particular order. */
  list(prefix: string): Promise<readonly string[]>;
  /**
   * Deletes a key. It can no longer be read on any member that has received the deletion.
   *
   * In a gossiped store it also cannot be written for a while, see {@link KeyDeletedError}. A write on a member that has
   * not yet received the deletion is accepted, and lost later. To remove one item of a map, use {@link cas}: the item's
   * name can be reused immediately.
   */
  delete(key: string): Promise<void>;
  /**
   * Compare-and-swap: replaces a value only if nobody has written it since `update` read it. Otherwise `update` is
   * called again with the new value, so it must be synchronous and have no side effects. To change nothing, return
   * `undefined` or the value that it got. An error that `update` throws aborts the CAS and is rethrown.
   *
   * In a gossiped store this is atomic only within this process. Of concurrent changes to one item on several members,
   * as in a partition, only one survives: in most types the last write wins. To count, use `MemberlistKv.counter`.
   * @throws {CasConflictError} when every attempt lost to another write
   * @throws {KeyDeletedError} when the key was deleted recently
   */
  cas(
    key: string,
    update: (current: T | undefined) => T | undefined,
    options?: { readonly signal?: AbortSignal },
  ): Promise<void>;
  /**
   * The current value, then the newest after each change. A slow reader skips intermediate values.
   * @throws {IncompleteKeyError} as soon as the store may lack data of this codec because it is full. Keys that hold
   * rings are exempt.
   */
  watchKey(key: string, options?: { readonly signal?: AbortSignal }): AsyncIterable<T | undefined>;
  /**
   * The newest value of each key under `prefix` that changes; `undefined` if it was deleted. A slow reader skips
   * intermediate values, but always ends up with the store's state. The watch starts when its loop does.
   * @param options.includeExisting whether to start with the keys that exist already. Default false.
   * @throws {IncompleteKeyError} as {@link watchKey} does, for each key
   */
  watchPrefix(
    prefix: string,
    options?: { readonly signal?: AbortSignal; readonly includeExisting?: boolean },
  ): AsyncIterable<{ readonly key: string; readonly value: T | undefined }>;
}
