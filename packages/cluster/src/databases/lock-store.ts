import type { LockQueues, Place, Ticket } from '../locks/store-arbiter.ts';
import { asciiJson, type Database, DURABLE, type Schema } from './database.ts';

const NOW = 'clock_timestamp()';

/** @param table a quoted identifier */
export function lockSchema(table: string): Schema {
  const create = `
    CREATE TABLE ${table} (
      label text, member text, claim bigint, PRIMARY KEY (label, member, claim),
      name text NOT NULL, token bigserial, expires timestamptz NOT NULL
    )`;
  return { name: 'ml-locks schema', version: 1, table, create: [create] };
}

/**
 * A ticket lock in PostgreSQL: each claim is a row with the next number of a sequence, and the lowest number of a name holds
 * the lock. That number is the fencing token.
 */
export class SqlLockQueues implements LockQueues {
  readonly #database: Database;
  readonly #statements: readonly string[];

  constructor(database: Database, table: string) {
    const own = 'label = $1 AND member = $2';
    const claims =
      'json_to_recordset($3::json) AS x(id bigint, name text, "isNew" bool, "isTry" bool)';
    const lease = `$5::int * interval '1 millisecond'`;
    this.#database = database;
    this.#statements = [
      `SELECT WHERE NOT ${DURABLE}`,
      // The members of a cluster take turns, so tokens grow in the order of their commits.
      `DO $$ BEGIN PERFORM pg_advisory_xact_lock(hashtext('ml-locks'), hashtext($1)); END $$`,
      // Delete only up to `lastId`. A query that has timed out at its sender can still arrive, and must not remove
      // later claims.
      `DELETE FROM ${table} WHERE label = $1 AND (expires < ${NOW}
        OR member = $2 AND claim <= $4::bigint AND claim NOT IN (SELECT id FROM ${claims}))`,
      `UPDATE ${table} SET expires = ${NOW} + ${lease} WHERE ${own} AND expires < ${NOW} + ${lease} * 0.9`,
      // A failed claim with `ifAvailable` must leave no row. That row would refuse the next such claim, although nobody
      // holds the lock any more.
      `INSERT INTO ${table} (label, member, claim, name, expires)
        SELECT $1, $2, id, name, ${NOW} + ${lease}
        FROM (SELECT *, min(id) OVER (PARTITION BY name) AS first FROM ${claims} WHERE "isNew") c
        WHERE NOT "isTry" OR id = first AND name NOT IN (SELECT name FROM ${table} WHERE label = $1)
        ORDER BY id ON CONFLICT DO NOTHING`,
      `SELECT json_build_array(member, claim, token, token = first,
          floor(extract(epoch FROM expires - ${NOW}) * 1000))::text AS run
        FROM (SELECT *, min(token) OVER (PARTITION BY name) AS first FROM ${table} WHERE label = $1) q
        WHERE member = $2 OR token = first AND name IN (SELECT json_array_elements_text($6::json))`,
    ];
  }

  async sync(place: Place): Promise<readonly Ticket[]> {
    const { label, member, lastId, leaseMs } = place;
    const claims = place.claims.map(({ id, name, isNew, ifAvailable }) => ({
      id,
      name: stored(name),
      isNew,
      isTry: ifAvailable,
    }));
    const rows = await this.#database.transaction(this.#statements, [
      label,
      member,
      JSON.stringify(claims),
      String(lastId),
      String(leaseMs),
      JSON.stringify(place.released.map(stored)),
    ]);
    return rows.map((row) => {
      const [holder, id, token, isFirst, leftMs] = JSON.parse(row);
      return { member: holder, id, token, isFirst, leftMs };
    });
  }

  close(): Promise<void> {
    return this.#database.close();
  }
}

function stored(name: string): string {
  return asciiJson(name).slice(1, -1);
}
