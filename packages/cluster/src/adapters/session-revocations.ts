import { kindOf } from '@ml/runtime/internal';
import type { SessionData } from 'express-session';
import { synchronous } from '../arguments.ts';
import { ClusterOptionsError } from '../errors.ts';
import type { WriteClock } from '../members/write-clock.ts';
import type { SessionMap } from './session-maps.ts';

/** The field of a stored session that says when its user logged in. The program does not see it. */
const SINCE = '@ml/since';
/** Browsers keep no cookie for longer. */
const REVOCATION_TTL_MS = 400 * 86_400_000;

type Stored = SessionData & { [SINCE]?: number };
type UserOf = (session: SessionData) => string | number | undefined;

/** Ends all sessions of a user with one write: the time before which that user's logins no longer count. */
export class Revocations {
  readonly #revokedAt: SessionMap<number>;
  readonly #clock: WriteClock;
  readonly #userOf: UserOf;

  constructor(revokedAt: SessionMap<number>, clock: WriteClock, userOf: UserOf) {
    this.#revokedAt = revokedAt;
    this.#clock = clock;
    this.#userOf = userOf;
  }

  revoke(user: string | number): Promise<unknown> {
    if (typeof user !== 'string' && typeof user !== 'number')
      throw new ClusterOptionsError(`destroyUser: the user is ${kindOf(user)}; pass its id`);
    const at = Math.max(this.#clock.read(), this.#timeOf(String(user))) + 1;
    return this.#revokedAt.set(String(user), JSON.stringify(at), REVOCATION_TTL_MS);
  }

  /** Whether a stored session still counts. Removes our field from it. */
  admit(session: Stored): boolean {
    const since = session[SINCE] ?? 0;
    delete session[SINCE];
    return since >= this.#timeOf(this.#idOf(session));
  }

  /** A session keeps the time of its login, so that a slower request cannot renew it. */
  stamp(json: string, old: Stored | undefined): string {
    const session: Stored = JSON.parse(json);
    const user = this.#idOf(session);
    if (user === undefined) return json;
    session[SINCE] =
      old !== undefined && this.#idOf(old) === user
        ? (old[SINCE] ?? 0)
        : Math.max(this.#clock.read(), this.#timeOf(user));
    return JSON.stringify(session);
  }

  #idOf(session: SessionData): string | undefined {
    const user: unknown = synchronous('sessionStore: userOf', this.#userOf(session)) ?? undefined;
    if (typeof user === 'object')
      throw new ClusterOptionsError(
        "sessionStore: userOf returned an object; return the user's id",
      );
    return user === undefined ? undefined : String(user);
  }

  #timeOf(user: string | undefined): number {
    return (user === undefined ? undefined : this.#revokedAt.get(user)) ?? 0;
  }
}
