import { optionRules, validateOptions } from '@ml/runtime';
import expressSession, { type SessionData } from 'express-session';
import type { Cluster } from '../api.ts';
import { checkCluster, checkOptions, MAX_TTL_MS, TTL_RULE } from '../arguments.ts';
import { ClusterOptionsError } from '../errors.ts';
import type { ClusterMap } from '../maps/cluster-map.ts';

const DAY_MS = 24 * 3_600_000;
/** How long the other side of a partition may continue using a session that was destroyed. */
const PARTITION_MS = 25 * 3_600_000;
const REPLICATED = { waitForReplicas: true } as const;

/** Options of {@link sessionStore}. */
export interface SessionStoreOptions {
  /** The map that holds the sessions. Destroyed sessions are listed in `<name>:destroyed`. Default `express-session`. */
  readonly name?: string;
  /** How long a session whose cookie has no `maxAge` lives after its last request, in milliseconds. Default 1 day. */
  readonly ttlMs?: number;
}

/** A store with all optional methods of express-session. */
export type SessionStore = expressSession.Store &
  Required<Pick<expressSession.Store, 'all' | 'length' | 'clear' | 'touch'>>;

/**
 * A store for express-session that keeps all sessions in every member:
 *
 * ```js
 * app.use(session({ secret, resave: false, saveUninitialized: false, store: sessionStore(cluster) }));
 * ```
 *
 * A response ends only when all members have its login or logout, so the next request may go to any of them. A logout is
 * final: a slower request, or one on the other side of a partition, cannot save the session again.
 * @throws {ClusterOptionsError}
 */
export function sessionStore(cluster: Cluster, options: SessionStoreOptions = {}): SessionStore {
  checkCluster('sessionStore', cluster);
  checkOptions('sessionStore', options);
  const error = validateOptions(options, { name: optionRules.string, ttlMs: TTL_RULE });
  if (error !== undefined) throw new ClusterOptionsError(`sessionStore: ${error}`);
  const { name = 'express-session', ttlMs = DAY_MS } = options;
  return new ClusterSessions(cluster, name, ttlMs);
}

type Callback<T> = (error: unknown, result?: T) => void;

class ClusterSessions extends expressSession.Store {
  readonly #cluster: Cluster;
  readonly #sessions: ClusterMap<SessionData>;
  /** A tombstone would lose to a later save. These entries hide the session whatever is saved. */
  readonly #destroyed: ClusterMap<unknown>;
  readonly #ttlMs: number;
  /** Session objects that were in the store before. Any other one starts a new session, even under a destroyed id. */
  readonly #stored = new WeakSet<object>();

  constructor(cluster: Cluster, name: string, ttlMs: number) {
    super();
    this.#cluster = cluster;
    // Only this store writes the map.
    this.#sessions = cluster.map(name) as ClusterMap<SessionData>;
    this.#destroyed = cluster.map(`${name}:destroyed`);
    this.#ttlMs = ttlMs;
  }

  override createSession(
    ...args: Parameters<expressSession.Store['createSession']>
  ): expressSession.Session & SessionData {
    const session = super.createSession(...args);
    this.#stored.add(session);
    return session;
  }

  get(id: string, callback: Callback<SessionData | null>): void {
    this.#answer(this.#get(id), callback);
  }

  set(id: string, session: SessionData, callback?: Callback<void>): void {
    this.#answer(this.#set(id, session), callback);
  }

  destroy(id: string, callback?: Callback<void>): void {
    this.#answer(this.#destroy(id), callback);
  }

  override touch(id: string, session: SessionData, callback?: Callback<void>): void {
    this.#answer(this.#touch(id, session), callback);
  }

  override all(callback: Callback<Record<string, SessionData>>): void {
    this.#answer(this.#all().then(Object.fromEntries), callback);
  }

  override length(callback: Callback<number>): void {
    const length = this.#all().then((all) => all.length);
    this.#answer(length, callback);
  }

  override clear(callback?: Callback<void>): void {
    this.#answer(this.#clear(), callback);
  }

  async #get(id: string): Promise<SessionData | null> {
    return (await this.#destroyed.has(id)) ? null : ((await this.#sessions.get(id)) ?? null);
  }

  async #set(id: string, session: SessionData): Promise<void> {
    const wasStored = this.#stored.has(session);
    if (session instanceof expressSession.Session) this.#stored.add(session);
    // As other stores do: now, and by the plain rules of JSON.
    const data: SessionData = JSON.parse(JSON.stringify(session));
    const ttlMs = this.#ttlOf(session);
    if (await this.#destroyed.has(id)) {
      if (wasStored) return;
      await this.#destroyed.delete(id, REPLICATED);
    }
    if (ttlMs > 0) await this.#sessions.set(id, data, { ttlMs, ...REPLICATED });
    else await this.#sessions.delete(id, REPLICATED);
  }

  async #touch(id: string, session: SessionData): Promise<void> {
    await this.#sessions.touch(id, Math.max(1, this.#ttlOf(session)));
  }

  async #destroy(id: string): Promise<void> {
    const maxAgeMs = (await this.#sessions.get(id))?.cookie?.originalMaxAge ?? 0;
    const ttlMs = Math.min(MAX_TTL_MS, Math.max(maxAgeMs, this.#ttlMs) + PARTITION_MS);
    await Promise.all([
      this.#sessions.delete(id, REPLICATED),
      this.#destroyed.set(id, true, { ttlMs, ...REPLICATED }),
    ]);
  }

  async #all(): Promise<(readonly [id: string, session: SessionData])[]> {
    const [sessions, destroyed] = await Promise.all([
      this.#sessions.entries(),
      this.#destroyed.entries(),
    ]);
    return [...sessions].filter(([id]) => !destroyed.has(id));
  }

  async #clear(): Promise<void> {
    const all = await this.#all();
    // In slices, so that the event loop continues and no wait for the replicas grows with the number of sessions.
    while (all.length > 0) await Promise.all(all.splice(-1000).map(([id]) => this.#destroy(id)));
  }

  #ttlOf({ cookie }: Partial<SessionData>): number {
    if (!cookie?.expires) return this.#ttlMs;
    const { clock } = this.#cluster.kv.runtime;
    const leftMs = cookie.maxAge ?? new Date(cookie.expires).getTime() - clock.unixMs();
    return Number.isNaN(leftMs) ? this.#ttlMs : Math.min(MAX_TTL_MS, leftMs);
  }

  #answer<T>(work: Promise<T>, callback: Callback<T> | undefined): void {
    const { log } = this.#cluster.kv.runtime;
    void work.then(
      (result) => callback?.(null, result),
      (err: unknown) => (callback ? callback(err) : log.error({ err }, 'the session store failed')),
    );
  }
}
