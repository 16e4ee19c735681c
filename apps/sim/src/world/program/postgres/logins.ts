import { abridged } from '../../../format.ts';
import type { Journal } from '../journal.ts';
import type { Client, Session, Settings } from './session.ts';

/** What the catalog says about logging in as a role. A limit of -1 is none. */
export interface Role {
  readonly name: string;
  readonly isSuperuser: boolean;
  readonly canLogIn: boolean;
  readonly connectionLimit: number;
  readonly databaseLimit: number;
  /** What `ALTER DATABASE` and `ALTER ROLE` have set for its new sessions. */
  readonly defaults: Settings;
}

/** The only role of a new database. */
export const SUPERUSER: Role = {
  name: 'postgres',
  isSuperuser: true,
  canLogIn: true,
  connectionLimit: -1,
  databaseLimit: -1,
  defaults: new Map(),
};

/** PostgreSQL's defaults for `max_connections` and `superuser_reserved_connections`. */
const MAX_CONNECTIONS = 100;
const RESERVED = 3;
const TOO_MANY = '53300';

/** Decides who may connect, as PostgreSQL does with `trust` authentication. */
export class Logins {
  readonly #journal: Journal;
  readonly #maxConnections: number | undefined;

  constructor(journal: Journal, maxConnections: number | undefined) {
    this.#journal = journal;
    this.#maxConnections = maxConnections;
  }

  /** A role is often created outside the schema, so an unknown one is no error. */
  roleOf(client: Client, user: string, roles: ReadonlyMap<string, Role>): Role {
    const role = roles.get(user);
    if (role !== undefined) return role;
    this.#journal.cannotTell(
      client.name,
      `the role "${abridged(user, 63)}" does not exist, so it acts as the superuser, without grants or row-level security; add CREATE ROLE to the schema`,
    );
    return roles.get(SUPERUSER.name) ?? SUPERUSER;
  }

  /** The error for one more connection; undefined if it is admitted. */
  rejection(
    client: Client,
    role: Role,
    open: readonly Session[],
  ): readonly [code: string, text: string] | undefined {
    const free = (this.#maxConnections ?? MAX_CONNECTIONS) - open.length;
    if (free <= (role.isSuperuser ? 0 : RESERVED)) {
      if (this.#maxConnections === undefined) {
        this.#journal.cannotTell(
          client.name,
          `a connection was turned away at PostgreSQL's default max_connections of ${MAX_CONNECTIONS}; give your server's limit as maxConnections or --max-connections`,
        );
      }
      return [
        TOO_MANY,
        free > 0
          ? 'remaining connection slots are reserved for roles with the SUPERUSER attribute'
          : 'sorry, too many clients already',
      ];
    }
    if (!role.canLogIn) return ['28000', `role "${role.name}" is not permitted to log in`];
    const reaches = (count: number, limit: number): boolean =>
      !role.isSuperuser && limit >= 0 && count >= limit;
    if (reaches(open.filter(({ user }) => user === role.name).length, role.connectionLimit))
      return [TOO_MANY, `too many connections for role "${role.name}"`];
    return reaches(open.length, role.databaseLimit)
      ? [TOO_MANY, 'too many connections for database "postgres"']
      : undefined;
  }
}
