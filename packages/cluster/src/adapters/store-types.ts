// The types of stores that several libraries accept. A program installs only the library that it uses.
// biome-ignore-all lint/suspicious/noTsIgnore: the imports fail only in programs without these packages

/** @ts-ignore */
import type { Store as ExpressLimitStore } from 'express-rate-limit';
/** @ts-ignore */
import type { Store as ExpressStore, SessionData } from 'express-session';

/** `Then`, unless `Imported` comes from a package that is not installed, which makes it `any`. */
export type IfInstalled<Imported, Then, Else = unknown> = symbol extends keyof Imported
  ? Else
  : Then;

/** The session of express-session. */
export type DefaultSession = SessionData;

/** A store with all optional methods of express-session. */
export type ExpressSessionStore = IfInstalled<
  ExpressStore,
  ExpressStore & Required<Pick<ExpressStore, keyof OptionalSessionMethods>>,
  OptionalSessionMethods
>;

/** The methods that express-session does not require of a store. */
export interface OptionalSessionMethods {
  all(callback: (error: SessionFailure, sessions?: Record<string, DefaultSession>) => void): void;
  length(callback: (error: SessionFailure, length?: number) => void): void;
  clear(callback?: (error?: SessionFailure) => void): void;
  touch(id: string, session: DefaultSession, callback?: (error?: SessionFailure) => void): void;
}

/** The error that a session store passes to a callback. */
// biome-ignore lint/suspicious/noExplicitAny: as the session libraries declare their errors
export type SessionFailure = any;

/** What every session library needs. A store returns what it was given, so `get` fits each library's type of session. */
export interface SessionMethods<Session> {
  get<Stored extends Session = Session>(
    id: string,
    callback: (error: SessionFailure, session?: Stored | null) => void,
  ): void;
  set(
    id: string,
    session: Session | { readonly cookie: object },
    callback?: (error?: SessionFailure) => void,
  ): void;
  /** For `@fastify/session` 11.2 and later. Fails with the code `ENOENT` if the session has ended or has another generation. */
  compareAndSet(
    id: string,
    generation: string,
    session: Session | { readonly cookie: object },
    callback?: (error?: SessionFailure) => void,
  ): void;
  destroy(id: string, callback?: (error?: SessionFailure) => void): void;
  /** Ends all sessions of a user, as after a password change. @throws {ClusterOptionsError} without the option `userOf` */
  destroyUser(user: string | number): Promise<void>;
}

/** The hits of one client in its current window. */
export interface ClientRateLimitInfo {
  totalHits: number;
  resetTime: Date;
}

/** What express-rate-limit and hono-rate-limiter both need. */
export interface LimitMethods {
  init?: (options: { readonly windowMs: number }) => void;
  get?: (key: string) => Promise<ClientRateLimitInfo | undefined>;
  increment: (key: string) => Promise<ClientRateLimitInfo>;
  decrement: (key: string) => Promise<void>;
  resetKey: (key: string) => Promise<void>;
  resetAll?: () => Promise<void>;
}

/** A store for express-rate-limit and hono-rate-limiter. */
export type LimitStore = IfInstalled<ExpressLimitStore, ExpressLimitStore> & LimitMethods;
