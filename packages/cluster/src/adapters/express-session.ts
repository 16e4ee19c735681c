import { LimitedLog, MlError, optionRules, validateOptions } from '@ml/runtime';
import type { Session, SessionData, Store } from 'express-session';
import type { Cluster } from '../api.ts';
import { checkCluster, checkOptions, MAX_TTL_MS, TTL_RULE } from '../arguments.ts';
import { ClusterOptionsError } from '../errors.ts';
import type { ClusterMap } from '../maps/cluster-map.ts';
import type { MapHandle } from '../maps/map-handle.ts';
import { expressSession } from './node-session-classes.ts';
import { isSameCookie, MIN_DRIFT_MS, type SessionCookie } from './session-cookie.ts';
import { Revocations } from './session-revocations.ts';
import type { DefaultSession, ExpressSessionStore, SessionMethods } from './store-types.ts';

const DAY_MS = 24 * 3_600_000;
/** How long the other side of a partition may continue using a session that was destroyed. */
const PARTITION_MS = 25 * 3_600_000;
/** A request leaves the expiry as it is if that would move by less than this share of the lifetime, and this time. */
const TOUCH_SHARE = 0.01;
const MAX_TOUCH_MS = 10_000;
const MAX_DATE_MS = 8.64e15;
const LOG_INTERVAL_MS = 60_000;
const REPLICATED = { waitForReplicas: true } as const;

/** Options of {@link sessionStore}. */
export interface SessionStoreOptions<Data = DefaultSession> {
  /** The map that holds the sessions. Destroyed sessions are listed in `<name>:destroyed`. Default `express-session`. */
  readonly name?: string;
  /** How long a session whose cookie has no `maxAge` lives after its last request, in milliseconds. Default 1 day. */
  readonly ttlMs?: number;
  /** The id of a session's user, such as `(session) => session.userId`. `destroyUser` needs it. */
  readonly userOf?: (session: Data) => string | number | undefined;
}

/** A store with all optional methods of express-session. `Data` is the type of another library's session. */
export type SessionStore<Data = DefaultSession> = ExpressSessionStore & SessionMethods<Data>;

/**
 * A store for express-session and `@fastify/session` that keeps all sessions in every member:
 *
 * ```js
 * app.use(session({ secret, resave: false, saveUninitialized: false, store: sessionStore(cluster) }));
 * ```
 *
 * A response ends only when all members have its login or logout, so the next request may go to any of them. A logout is
 * final: a slower request, or one on the other side of a partition, cannot save the session again.
 * @throws {ClusterOptionsError}
 */
export function sessionStore<Data = DefaultSession>(
  cluster: Cluster,
  options: SessionStoreOptions<Data> = {},
): SessionStore<Data> {
  checkCluster('sessionStore', cluster);
  checkOptions('sessionStore', options);
  const error = validateOptions(options, {
    name: optionRules.string,
    ttlMs: TTL_RULE,
    userOf: optionRules.function,
  });
  if (error !== undefined) throw new ClusterOptionsError(`sessionStore: ${error}`);
  // Of a session, the store reads only the cookie, if there is one.
  return new ClusterSessions(cluster, options as SessionStoreOptions) as SessionStore<Data>;
}

type Callback<T> = (error: unknown, result?: T) => void;

class ClusterSessions extends expressSession.Store {
  readonly #cluster: Cluster;
  readonly #log: LimitedLog;
  readonly #sessions: ClusterMap<SessionData> & Partial<Pick<MapHandle<unknown>, 'leftMs'>>;
  readonly #revocations: Revocations | undefined;
  /** A tombstone would lose to a later save. These entries hide the session whatever is saved. */
  readonly #destroyed: ClusterMap<unknown>;
  readonly #ttlMs: number;
  /** Session objects that were in the store before, with the cookie that they had there. Any other one starts a new session, even under a destroyed id. */
  readonly #stored = new WeakMap<object, SessionCookie | undefined>();

  constructor(cluster: Cluster, options: SessionStoreOptions) {
    super();
    const { name = 'express-session', ttlMs = DAY_MS, userOf } = options;
    this.#log = new LimitedLog(cluster.kv.runtime, { intervalMs: LOG_INTERVAL_MS });
    this.#revocations = userOf && new Revocations(cluster, name, userOf);
    this.#cluster = cluster;
    // Only this store writes the map.
    this.#sessions = cluster.map(name) as ClusterMap<SessionData>;
    this.#destroyed = cluster.map(`${name}:destroyed`);
    this.#ttlMs = ttlMs;
  }

  override createSession(...args: Parameters<Store['createSession']>): Session & SessionData {
    const { cookie } = args[1];
    const session = super.createSession(...args);
    this.#stored.set(session, cookie);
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

  async destroyUser(user: string | number): Promise<void> {
    if (this.#revocations === undefined)
      throw new ClusterOptionsError('destroyUser: give sessionStore the option userOf');
    await this.#revocations.revoke(user);
  }

  async #get(id: string): Promise<SessionData | null> {
    const session = (await this.#destroyed.has(id)) ? undefined : await this.#sessions.get(id);
    if (session === undefined || (await this.#revocations?.admit(session)) === false) return null;
    // A touch moves the expiry of the item, but not that of the cookie in it.
    const { cookie }: { cookie?: { expires?: unknown; originalMaxAge?: unknown } } = session;
    const isFixed = cookie?.originalMaxAge === null;
    if (typeof cookie?.expires !== 'string' || isFixed) return session;
    const endsAt = this.#cluster.kv.runtime.clock.unixMs() + (this.#sessions.leftMs?.(id) ?? 0);
    if (endsAt > Date.parse(cookie.expires) + MIN_DRIFT_MS && endsAt < MAX_DATE_MS)
      cookie.expires = new Date(endsAt).toISOString();
    return session;
  }

  async #set(id: string, session: SessionData): Promise<void> {
    // `@fastify/session` has a class of its own, and saves after every request.
    const { isModified, sessionId } = session as { isModified?: unknown; sessionId?: unknown };
    const isFastify = typeof isModified === 'function' && sessionId === id;
    const wasStored = isFastify || this.#stored.has(session);
    // As other stores do: now, and by the plain rules of JSON.
    const data: SessionData = JSON.parse(JSON.stringify(session));
    if (session instanceof expressSession.Session) this.#stored.set(session, data.cookie);
    const ttlMs = this.#ttlOf(session);
    const isUnchanged = isFastify && !isModified.call(session);
    if (await this.#destroyed.has(id)) {
      if (wasStored) return;
      await this.#destroyed.delete(id, REPLICATED);
    }
    const old = isUnchanged || this.#revocations ? await this.#sessions.get(id) : undefined;
    if (isUnchanged && ttlMs > 0 && old) return await this.#renew(id, session, old);
    await this.#revocations?.stamp(data, old);
    await this.#write(id, data, ttlMs);
  }

  async #write(id: string, data: SessionData, ttlMs: number): Promise<void> {
    if (ttlMs > 0) await this.#sessions.set(id, data, { ttlMs, ...REPLICATED });
    else await this.#sessions.delete(id, REPLICATED);
  }

  async #touch(id: string, session: SessionData): Promise<void> {
    if (this.#stored.has(session) && isSameCookie(this.#stored.get(session), session.cookie))
      return await this.#extend(id, session);
    const old = await this.#sessions.get(id);
    if (old !== undefined) await this.#renew(id, session, old);
  }

  /** Takes only the cookie of `session`, whose data can be older than the stored one. */
  async #renew(id: string, session: SessionData, old: SessionData): Promise<void> {
    if (!session.cookie || isSameCookie(old.cookie, session.cookie))
      return await this.#extend(id, session);
    const cookie = JSON.parse(JSON.stringify(session.cookie));
    await this.#write(id, { ...old, cookie }, this.#ttlOf(session));
  }

  async #extend(id: string, session: SessionData): Promise<void> {
    const ttlMs = Math.max(1, this.#ttlOf(session));
    const shiftMs = Math.abs(ttlMs - (this.#sessions.leftMs?.(id) ?? 0));
    if (shiftMs >= Math.min(MAX_TOUCH_MS, ttlMs * TOUCH_SHARE))
      await this.#sessions.touch(id, ttlMs);
  }

  async #destroy(id: string): Promise<void> {
    const session = await this.#sessions.get(id);
    const maxAgeMs = maxAgeOf(session ?? {});
    const ttlMs = Math.min(MAX_TTL_MS, Math.max(maxAgeMs, this.#ttlMs) + PARTITION_MS);
    const onFull = (err: unknown): void => {
      if (!MlError.is(err, 'ML_CLUSTER_MAP_LIMIT')) throw err;
      this.#log.warn({ err }, 'no room to remember a logout: a slower request could undo it');
    };
    await Promise.all([
      this.#sessions.delete(id, REPLICATED),
      // A login regenerates a session that was never saved.
      session && this.#destroyed.set(id, true, { ttlMs, ...REPLICATED }).catch(onFull),
    ]);
  }

  async #all(): Promise<(readonly [id: string, session: SessionData])[]> {
    const [sessions, destroyed] = await Promise.all([
      this.#sessions.entries(),
      this.#destroyed.entries(),
    ]);
    const live: (readonly [string, SessionData])[] = [];
    for (const [id, session] of sessions) {
      if (!destroyed.has(id) && (await this.#revocations?.admit(session)) !== false)
        live.push([id, session]);
    }
    return live;
  }

  async #clear(): Promise<void> {
    const all = await this.#all();
    // In slices, so that the event loop continues and no wait for the replicas grows with the number of sessions.
    while (all.length > 0) await Promise.all(all.splice(-1000).map(([id]) => this.#destroy(id)));
  }

  #ttlOf(session: Partial<SessionData>): number {
    const { cookie } = session;
    if (!cookie?.expires) return this.#ttlMs;
    // express-session renews the cookie only as the response ends, which is after an explicit `save()`.
    if (session instanceof expressSession.Session && Number(cookie.originalMaxAge) > 0)
      return Math.min(MAX_TTL_MS, Number(cookie.originalMaxAge));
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

/** 0 if the cookie has none. A program can also save a session without a cookie. */
function maxAgeOf({ cookie }: Partial<SessionData>): number {
  return cookie?.originalMaxAge ?? 0;
}
