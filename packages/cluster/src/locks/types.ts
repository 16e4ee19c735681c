import type { LockStore } from './arbiter.ts';

/** Options of `Cluster.locks`. Give all processes the same. */
export interface LocksOptions {
  /**
   * How long an unresponsive process keeps its locks, in milliseconds, from 2 seconds to 1 hour. Longer tolerates longer
   * pauses; shorter frees the locks of a lost machine sooner. Default: not set, which means 10 s. Without a `store`, it then
   * grows up to 30 s while members are busy.
   */
  readonly leaseMs?: number | undefined;
  /**
   * Locks are granted only while more than half of this many processes are connected. Then a partition cannot give a lock
   * two holders, as long as fewer processes run than two such majorities need. 1 lets a single process start without
   * looking for others. Default: no minimum. Not with `store`.
   */
  readonly voters?: number | undefined;
  /** Keeps the locks in a database, which also issues fencing tokens: `postgresStore` of `@ml/cluster/postgres`. */
  readonly store?: LockStore | undefined;
}

/** How to wait for a lock. */
export interface LockOptions {
  /** Do not wait for another holder: the lock is `null` if there is one. Default false. */
  readonly ifAvailable?: boolean | undefined;
  /** How long to wait, in milliseconds. Default 0: without limit. */
  readonly timeoutMs?: number | undefined;
  /** As in the Web Locks API. Every lock is exclusive, so `shared` is refused. */
  readonly mode?: 'exclusive' | undefined;
  /** As in the Web Locks API. No lock can be stolen, so `true` is refused. */
  readonly steal?: false | undefined;
  /** Ends the wait. It has no effect once the lock is held. */
  readonly signal?: AbortSignal | undefined;
}

/** A lock that this process was granted. */
export interface Lock extends AsyncDisposable {
  readonly name: string;
  /**
   * Aborts when the lock is lost or released. `aborted` reads the clock, so it is right even just after a blocked event
   * loop.
   */
  readonly signal: AbortSignal;
  /** With a store: a fencing token, greater than that of every earlier holder. */
  readonly token: number | undefined;
  /** Resolves when the next process can have the lock, or when its lease has ended. Idempotent; never rejects. */
  release(): Promise<void>;
}

/** This process's part in the election of {@link Locks.lead}. */
export interface Leadership extends AsyncDisposable {
  readonly isLeader: boolean;
  /**
   * Stops campaigning. A leader aborts its signal, and steps down when its callback has settled or its lease has ended. It
   * resolves then, or at once if that callback itself awaits it.
   */
  stop(): Promise<void>;
}

/**
 * Mutual exclusion by name, across the processes that call `cluster.locks()`. Locks are not reentrant. Waiters are served
 * in order of arrival, and leases are renewed in the background.
 */
export interface Locks {
  /**
   * Waits for a lock, runs the callback, and releases the lock when that has settled. Resolves to the callback's result.
   * @throws {TimeoutError} @throws {LockError} @throws {AbortedError} when this member leaves or closes first
   */
  request<T>(name: string, callback: (lock: Lock) => T): Promise<Awaited<T>>;
  request<T>(
    name: string,
    options: LockOptions & { readonly ifAvailable?: false | undefined },
    callback: (lock: Lock) => T,
  ): Promise<Awaited<T>>;
  request<T>(
    name: string,
    options: LockOptions,
    callback: (lock: Lock | null) => T,
  ): Promise<Awaited<T>>;
  /** Waits for a lock that the caller releases. @throws as {@link request} */
  acquire(
    name: string,
    options?: LockOptions & { readonly ifAvailable?: false | undefined },
  ): Promise<Lock>;
  acquire(name: string, options: LockOptions): Promise<Lock | null>;
  /**
   * Runs the callback in one process, and in another when that one is lost. The process leads until `lock.signal` aborts,
   * even after the callback has returned. If the callback throws, it steps down and campaigns again after a second.
   * @throws {ClusterOptionsError}
   */
  lead(name: string, callback: (lock: Lock) => unknown): Leadership;
}
