import type { Schema } from './database.ts';

/** The rank of a delete: above every TTL. Ranks are doubled, so that they are integers. */
export const DELETE_RANK: number = Number.MAX_SAFE_INTEGER;
export const PRUNE_LIMIT = 5000;
const PAGE_ROWS = 500;
const PAGE_BYTES = 512 * 1024;
/** How long the record of a member outlives it. The latest one stays, to tell the age of the data. */
const WRITER_TTL_MS = 7 * 86_400_000;

const DIALECTS = {
  postgres: {
    now: 'CAST(extract(epoch FROM now()) * 1000 AS bigint)',
    rowsOf: (json: string): string => `json_array_elements(${json}::json)`,
    binary: ' COLLATE "C"',
    clustered: '',
  },
  sqlite: {
    now: "CAST(unixepoch('subsec') * 1000 AS bigint)",
    rowsOf: (json: string): string => `json_each(${json})`,
    binary: '',
    clustered: ' WITHOUT ROWID',
  },
} as const;

/** `$1` is always the label. Times are Unix milliseconds by the database's clock. */
export interface MapStatements {
  readonly schema: Schema;
  /** Takes a key's id and its wrapped copies, in case there is no key. Returns `id copies idleMs`. */
  readonly open: readonly string[];
  /** Takes the same. */
  readonly rewrap: string;
  /** Takes the last id. Returns `id leftMs data` for each row. */
  readonly load: string;
  /** Takes the key's id, the member and `[id, stamp, rank, leftMs, data]` rows. Returns `before|after count at`. */
  readonly save: readonly string[];
  /** Takes as `$5` the rows that beat another value of their stamp. */
  readonly dropTies: string;
  /** Takes a time. Returns a row for each deleted item. */
  readonly prune: readonly string[];
}

/** @param tableOf gives the quoted identifier for a suffix */
export function mapStatements(
  dialect: keyof typeof DIALECTS,
  tableOf: (suffix: string) => string,
): MapStatements {
  const { now, rowsOf, binary, clustered } = DIALECTS[dialect];
  const [items, keys, writers] = [tableOf(''), tableOf('_keys'), tableOf('_writers')];
  const number = (at: number): string => `CAST(value ->> ${at} AS bigint)`;
  const lastSave = `(SELECT max(saved) FROM ${writers} WHERE label = $1)`;
  // After a restore, the database can have another key than the one that sealed these rows.
  const hasKey = `EXISTS (SELECT 1 FROM ${keys} WHERE label = $1 AND id = $2)`;
  const live = `(expires IS NULL OR expires > ${now})`;
  // Without statistics, PostgreSQL would take `label = $1` for rare, and sort all remaining rows for each page.
  const page = `
    SELECT label, id, octet_length(data) AS size FROM ${items} WHERE (label, id) > ($1, $2) AND ${live}
    ORDER BY label, id LIMIT ${PAGE_ROWS}`;
  const create = [
    `CREATE TABLE ${items} (
      label text${binary}, id text${binary}, stamp bigint NOT NULL, rank bigint NOT NULL, expires bigint,
      saved bigint NOT NULL, data text NOT NULL, PRIMARY KEY (label, id)
    )${clustered}`,
    `CREATE TABLE ${keys} (label text PRIMARY KEY, id text NOT NULL, copies text NOT NULL)`,
    `CREATE TABLE ${writers} (
      label text, member text, generation bigint NOT NULL, saved bigint NOT NULL, PRIMARY KEY (label, member)
    )`,
  ];
  return {
    schema: { name: 'ml-maps schema', version: 1, table: items, create },
    open: [
      `INSERT INTO ${keys} (label, id, copies) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`,
      `SELECT id || ' ' || copies || ' ' || coalesce(${now} - ${lastSave}, -1) AS run FROM ${keys} WHERE label = $1`,
    ],
    rewrap: `UPDATE ${keys} SET copies = $3 WHERE label = $1 AND id = $2`,
    load: `
      SELECT id || ' ' || coalesce(expires - ${now}, -1) || ' ' || data AS run FROM ${items}
      WHERE label = $1 AND id > $2 AND ${live} AND id <= (
        SELECT max(id) FROM (
          SELECT id, sum(size) OVER (ORDER BY id) - size AS preceding_bytes FROM (${page}) page WHERE label = $1
        ) sums WHERE preceding_bytes < ${PAGE_BYTES})
      ORDER BY id`,
    save: [
      `SELECT 'before ' || generation || ' ' || saved AS run FROM ${writers} WHERE label = $1 AND member = $3`,
      `INSERT INTO ${writers} AS w (label, member, generation, saved) SELECT $1, $3, 1, ${now} WHERE ${hasKey}
        ON CONFLICT (label, member) DO UPDATE SET generation = w.generation + 1, saved = excluded.saved
        RETURNING 'after ' || generation || ' ' || saved AS run`,
      // In the order of ids, so that concurrent batches do not deadlock.
      `INSERT INTO ${items} AS r (label, id, stamp, rank, expires, saved, data)
        SELECT $1, value ->> 0, ${number(1)}, ${number(2)}, ${now} + ${number(3)}, ${now}, value ->> 4
        FROM ${rowsOf('$4')} WHERE ${hasKey} ORDER BY 2
        ON CONFLICT (label, id) DO UPDATE SET
          stamp = excluded.stamp, rank = excluded.rank, expires = excluded.expires, saved = excluded.saved,
          data = excluded.data
        WHERE (excluded.stamp, excluded.rank) >= (r.stamp, r.rank)`,
    ],
    dropTies: `
      DELETE FROM ${items} WHERE label = $1 AND rank < ${DELETE_RANK} AND ${hasKey}
        AND (id, stamp) IN (SELECT value ->> 0, ${number(1)} FROM ${rowsOf('$5')})`,
    prune: [
      `DELETE FROM ${writers} WHERE label = $1 AND saved < ${lastSave} - ${WRITER_TTL_MS}`,
      // The condition stands twice, because PostgreSQL rechecks only the outer one after a concurrent write.
      `DELETE FROM ${items} WHERE label = $1 AND (expires < ${now} OR saved < CAST($2 AS bigint)) AND id IN (
        SELECT id FROM ${items} WHERE label = $1 AND (expires < ${now} OR saved < CAST($2 AS bigint))
        LIMIT ${PRUNE_LIMIT}) RETURNING '' AS run`,
    ],
  };
}
