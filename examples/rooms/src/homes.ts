// Copy this file into your service. It knows nothing of whiteboards.
import { once } from 'node:events';
import type { Cluster, Lock, Locks } from '@ml/cluster';
import type { OwnerRouter } from '@ml/cluster/http';

const SWEEP_INTERVAL_MS = 1000;
const OPEN_TIMEOUT_MS = 30_000;
/** Shorter than the drain of `shutdown()`, so that the warning comes before the process ends. */
const SLOW_CLOSE_MS = 10_000;
/** A longer timer would fire at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;
/** The reason with which a home stops. A wait for its lock rejects with it. */
const STOPPED = Symbol('stopped');

/** What lives in a home, such as a room or a document. */
export interface Resident {
  /** Whether it has no clients. */
  readonly isIdle: boolean;
  /** Stops acknowledging at once, disconnects the clients, and then saves. */
  close(): Promise<void>;
  /**
   * Replaces `close()` for a room that has loaded after its lock had ended, and so never had a client. It frees timers and
   * the like. It must not save: the next home may have newer edits.
   */
  discard?(): unknown;
}

export interface HomesOptions<T> {
  readonly cluster: Cluster;
  readonly router: OwnerRouter;
  readonly locks: Locks;
  /** Loads a room. It must acknowledge nothing once `lock.signal.aborted` is true, since its copy may be stale. */
  readonly open: (key: string, lock: Lock) => Promise<T>;
  /** How long a room stays open without clients or requests. */
  readonly idleMs: number;
  /** How long the wait for a lock may take, and then `open`. Default 30 s. */
  readonly openTimeoutMs?: number;
  /** Gives this kind of room locks of its own, so that another kind can have the same keys. It must be the same in all replicas. */
  readonly name?: string;
}

interface Home<T> {
  readonly stop: AbortController;
  /** Resolves with undefined if the home stops before its room has opened. */
  readonly opened: Promise<T | undefined>;
  ended?: Promise<void>;
  room?: T;
  usedAt: number;
}

/** Opens a room on first use. Closes it when it is idle, when its key moves, or when its lock is lost. */
export class Homes<T extends Resident> {
  readonly #options: HomesOptions<T>;
  readonly #openTimeoutMs: number;
  readonly #lockPrefix: string;
  readonly #homes = new Map<string, Home<T>>();
  readonly #timer: NodeJS.Timeout;
  #isClosed: boolean = false;

  constructor(options: HomesOptions<T>) {
    const { name, openTimeoutMs = OPEN_TIMEOUT_MS } = options;
    if (!(openTimeoutMs >= 1 && openTimeoutMs <= MAX_TIMER_MS)) {
      throw new RangeError(`openTimeoutMs is ${openTimeoutMs}; use 1 to ${MAX_TIMER_MS}`);
    }
    this.#options = options;
    this.#openTimeoutMs = openTimeoutMs;
    // An encoded name has no colon, so no other name and key give the same lock.
    this.#lockPrefix = name === undefined ? 'home:' : `home/${encodeURIComponent(name)}:`;
    this.#timer = setInterval(() => this.#sweep(), SWEEP_INTERVAL_MS);
    void this.#watch();
  }

  /**
   * Undefined if the client has to try again: while a key moves, the router can still deliver to its previous owner.
   * Rejects if `open` fails or times out.
   */
  async get(key: string): Promise<T | undefined> {
    if (this.#isClosed || !this.#options.router.isMine(key)) return undefined;
    const home = this.#homes.get(key);
    if (home?.room) home.usedAt = performance.now();
    return await (home?.stop.signal.aborted === false ? home : this.#start(key, home)).opened;
  }

  /** Closes all rooms for good, and resolves when they are saved. */
  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const { stop } of this.#homes.values()) stop.abort(STOPPED);
    await Promise.all([...this.#homes.values()].map(({ ended }) => ended));
  }

  #start(key: string, previous: Home<T> | undefined): Home<T> {
    const lockName = this.#lockPrefix + key;
    const stop = new AbortController();
    const { signal } = stop;
    let resolve: (room: T | undefined) => void;
    let reject: (error: unknown) => void;
    const opened = new Promise<T | undefined>((...settle) => {
      [resolve, reject] = settle;
    });
    signal.addEventListener('abort', () => resolve(undefined));
    const home: Home<T> = { stop, opened, usedAt: performance.now() };

    // The lock is held until the last save has ended, so the next home loads all that this one has acknowledged.
    const live = async (lock: Lock): Promise<void> => {
      home.usedAt = performance.now();
      const room = await this.#open(key, lock);
      if (room === undefined) return stop.abort(STOPPED);
      home.room = room;
      home.usedAt = performance.now();
      lock.signal.addEventListener('abort', () => stop.abort(STOPPED));
      resolve(room);
      if (!signal.aborted && !lock.signal.aborted) await once(signal, 'abort');
      await closeRoom(room, lockName);
    };
    // A previous room that has lost its lock may still be saving.
    home.ended = Promise.resolve(previous?.ended)
      .then(() => this.#options.locks.request(lockName, { signal }, live))
      .catch((error: unknown) => {
        if (error === STOPPED) return;
        console.error(`the home of ${JSON.stringify(key)} failed:`, error);
        reject(error);
      })
      .finally(() => {
        if (this.#homes.get(key) === home) this.#homes.delete(key);
      });
    this.#homes.set(key, home);
    return home;
  }

  /**
   * Undefined if the lock was lost meanwhile. A move of the key does not end the wait: without the lock, `open` could
   * still write beside the next home.
   */
  async #open(key: string, lock: Lock): Promise<T | undefined> {
    const limitMs = this.#openTimeoutMs;
    const opening = this.#options.open(key, lock);
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<undefined>((resolve) => {
      timer = setTimeout(() => resolve(undefined), limitMs);
    });
    const room = await Promise.race([opening, timeout]).finally(() => clearTimeout(timer));
    if (room !== undefined && !lock.signal.aborted) return room;
    // `close()` would save this stale copy over the edits of the next home.
    Promise.resolve(opening)
      .then((late) => late.discard?.())
      .catch((error) => console.error(`the late room ${JSON.stringify(key)} failed:`, error));
    if (room === undefined)
      throw new Error(`open() took longer than ${limitMs} ms (openTimeoutMs)`);
    return undefined;
  }

  async #watch(): Promise<void> {
    for await (const _event of this.#options.cluster.events()) this.#sweep();
  }

  #sweep(): void {
    const { router, idleMs } = this.#options;
    const now = performance.now();
    for (const [key, home] of this.#homes) {
      if (home.room?.isIdle === false) home.usedAt = now;
      const limitMs = home.room ? idleMs : this.#openTimeoutMs;
      if (now - home.usedAt >= limitMs || !router.isMine(key)) home.stop.abort(STOPPED);
    }
  }
}

/** Waits without limit, since releasing the lock would lose the edits of the last save. */
async function closeRoom(room: Resident, lockName: string): Promise<void> {
  const warning = `close() of ${JSON.stringify(lockName)} has taken ${SLOW_CLOSE_MS} ms, and the room stays closed until it ends; check its save`;
  const timer = setTimeout(() => console.warn(warning), SLOW_CLOSE_MS);
  try {
    await room.close();
  } finally {
    clearTimeout(timer);
  }
}
