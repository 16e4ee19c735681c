import type { SessionData } from 'express-session';
import type { Cluster } from '../api.ts';
import { kindOf } from '../arguments.ts';
import { ClusterOptionsError } from '../errors.ts';
import type { ClusterMap } from '../maps/cluster-map.ts';
import type { WriteClock } from '../members/write-clock.ts';
import { hostOf } from '../sharded/host.ts';

/** The field of a stored session that says when its user logged in. The program does not see it. */
const SINCE = '@ml/since';
/** Browsers keep no cookie for longer. */
const REVOCATION_TTL_MS = 400 * 86_400_000;

type Stored = SessionData & { [SINCE]?: number };
type UserOf = (session: SessionData) => string | number | undefined;

/** Ends all sessions of a user with one write: the time before which that user's logins no longer count. */
export class Revocations {
  readonly #revokedAt: ClusterMap<number>;
  readonly #clock: WriteClock;
  readonly #userOf: UserOf;

  constructor(cluster: Cluster, name: string, userOf: UserOf) {
    this.#revokedAt = cluster.map<number>(`${name}:revoked`);
    this.#clock = hostOf(cluster, 'sessionStore').members.writeClock;
    this.#userOf = userOf;
  }

  async revoke(user: string | number): Promise<void> {
    if (typeof user !== 'string' && typeof user !== 'number')
      throw new ClusterOptionsError(`destroyUser: the user is ${kindOf(user)}; pass its id`);
    const at = Math.max(this.#clock.read(), await this.#timeOf(String(user))) + 1;
    await this.#revokedAt.set(String(user), at, {
      ttlMs: REVOCATION_TTL_MS,
      waitForReplicas: true,
    });
  }

  /** Whether a stored session still counts. Removes our field from it. */
  async admit(session: Stored): Promise<boolean> {
    const since = session[SINCE] ?? 0;
    delete session[SINCE];
    return since >= (await this.#timeOf(this.#idOf(session)));
  }

  /** A session keeps the time of its login, so that a slower request cannot renew it. */
  async stamp(session: Stored, old: Stored | undefined): Promise<void> {
    const user = this.#idOf(session);
    if (user === undefined) return;
    session[SINCE] =
      old !== undefined && this.#idOf(old) === user
        ? (old[SINCE] ?? 0)
        : Math.max(this.#clock.read(), await this.#timeOf(user));
  }

  #idOf(session: SessionData): string | undefined {
    const user: unknown = this.#userOf(session) ?? undefined;
    if (typeof user === 'object')
      throw new ClusterOptionsError(
        "sessionStore: userOf returned an object; return the user's id",
      );
    return user === undefined ? undefined : String(user);
  }

  async #timeOf(user: string | undefined): Promise<number> {
    return (user === undefined ? undefined : await this.#revokedAt.get(user)) ?? 0;
  }
}
