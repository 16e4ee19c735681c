// The types of stores that several libraries accept. A program installs only the library that it uses.
// biome-ignore-all lint/suspicious/noTsIgnore: the imports fail only in programs without these packages

/** @ts-ignore */
import type { Store as ExpressLimitStore } from 'express-rate-limit';
/** @ts-ignore */
import type { Store as ExpressStore, SessionData } from 'express-session';

/** `Then`, unless `Imported` comes from a package that is not installed, which makes it `any`. */
type IfInstalled<Imported, Then, Else = unknown> = symbol extends keyof Imported ? Else : Then;

/** The session of express-session. */
export type DefaultSession = SessionData;

/** A store with all optional methods of express-session. */
export type ExpressSessionStore = IfInstalled<
  ExpressStore,
  ExpressStore & Required<Pick<ExpressStore, keyof OptionalMethods>>,
  OptionalMethods
>;

interface OptionalMethods {
  all(callback: (error: Failure, sessions?: Record<string, DefaultSession>) => void): void;
  length(callback: (error: Failure, length?: number) => void): void;
  clear(callback?: (error?: Failure) => void): void;
  touch(id: string, session: DefaultSession, callback?: (error?: Failure) => void): void;
}

// biome-ignore lint/suspicious/noExplicitAny: as the session libraries declare their errors
type Failure = any;

/** What every session library needs. A store returns what it was given, so `get` fits each library's type of session. */
export interface SessionMethods<Session> {
  get<Stored extends Session = Session>(
    id: string,
    callback: (error: Failure, session?: Stored | null) => void,
  ): void;
  set(
    id: string,
    session: Session | { readonly cookie: object },
    callback?: (error?: Failure) => void,
  ): void;
  /** For `@fastify/session` 11.2 and later. Fails with the code `ENOENT` if the session has ended or has another generation. */
  compareAndSet(
    id: string,
    generation: string,
    session: Session | { readonly cookie: object },
    callback?: (error?: Failure) => void,
  ): void;
  destroy(id: string, callback?: (error?: Failure) => void): void;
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

export type LimitStore = IfInstalled<ExpressLimitStore, ExpressLimitStore> & LimitMethods;
