import { DROPPED_TTL_MS, FIRST_GENERATION } from '../maps/persistence/store.ts';
import { DURABLE, type Schema } from './database.ts';

/** The rank of a delete: above every TTL. Ranks are doubled, so that they are integers. */
export const DELETE_RANK: number = Number.MAX_SAFE_INTEGER;
export const PRUNE_LIMIT = 5000;
const PAGE_BYTES = 512 * 1024;
/** How long the record of a member outlives it. The latest one stays, to tell the age of the data. */
const WRITER_TTL_MS = 7 * 86_400_000;
/** Far longer than the time between two saves of a running member. */
const RECENT_MS = 60_000;

const DIALECTS = {
  postgres: {
    now: 'CAST(extract(epoch FROM now()) * 1000 AS bigint)',
    // With `json`, each `->>` would parse the row again.
    rowsOf: (json: string): string => `jsonb_array_elements(${json}::jsonb)`,
    binary: ' COLLATE "C"',
    clustered: '',
    lineFeed: 'chr(10)',
    durable: [`SELECT WHERE NOT ${DURABLE}`] as readonly string[],
  },
  sqlite: {
    now: "CAST(unixepoch('subsec') * 1000 AS bigint)",
    rowsOf: (json: string): string => `json_each(${json})`,
    binary: '',
    clustered: ' WITHOUT ROWID',
    lineFeed: 'char(10)',
    durable: [],
  },
} as const;

/** `$1` is always the label. Times are Unix milliseconds by the database's clock. */
export interface MapStatements {
  readonly schema: Schema;
  /** Takes a key's id and its wrapped copies, in case there is no key. Returns `key id copies now idleMs`, `legacy at`, `checkpoint at data` and the recent writers. */
  readonly open: readonly string[];
  /** Takes the key's id, new copies, and those that they replace. Returns the copies that are stored. */
  readonly rewrap: readonly string[];
  /** Takes the ids before and after the page, the earliest time of a save, and the most rows. Returns `id leftMs data` for each row. */
  readonly load: string;
  /**
   * Takes the key's id, the member, `[id, stamp, rank, leftMs, data]` rows, and as `$6` a generation, which is negative for a
   * member that stops. Returns `before|after generation at`. Stores nothing if the database lacks the previous generation, `$8`.
   * The next three statements go in front of these.
   */
  readonly save: readonly string[];
  /** Deletes the stored values that have lost a tie of timestamps. Takes the winning rows as `$5`. */
  readonly dropTies: string;
  /** Takes a time as `$7`. Returns `copies copies`, and `writer generation at member` for the others that have saved since. */
  readonly writers: readonly string[];
  /** Takes the data as `$9`. */
  readonly checkpoint: string;
  /** Takes the key's id, a {@link droppedLabel}, and rows as `save` does. */
  readonly saveDropped: readonly string[];
  /** `$1` is a {@link droppedLabel}. */
  readonly deleteDropped: string;
  /** Takes a time. Returns a row for each deleted item. */
  readonly prune: readonly string[];
}

/** Dropped values are rows of another label, which needs no new table. */
export function droppedLabel(label: string, batch: string): string {
  return `${label}\ndropped ${batch}`;
}

/** @param tableOf gives the quoted identifier for a suffix */
export function mapStatements(
  dialect: keyof typeof DIALECTS,
  tableOf: (suffix: string) => string,
): MapStatements {
  const { now, rowsOf, binary, clustered, lineFeed, durable } = DIALECTS[dialect];
  const [items, keys, writers] = [tableOf(''), tableOf('_keys'), tableOf('_writers')];
  const number = (at: number): string => `CAST(value ->> ${at} AS bigint)`;
  const lastSave = `(SELECT max(saved) FROM ${writers} WHERE label = $1)`;
  // After a restore, the database can have another key than the one that sealed these rows.
  const hasKey = `EXISTS (SELECT 1 FROM ${keys} WHERE label = $1 AND id = $2)`;
  const isIntact = `${hasKey} AND CAST($8 AS bigint) <=
    coalesce((SELECT abs(generation) FROM ${writers} WHERE label = $1 AND member = $3), 0)`;
  const writerRows = `SELECT 'writer ' || generation || ' ' || saved || ' ' || member AS run FROM ${writers} WHERE label = $1`;
  // In the order of ids, so that concurrent batches do not deadlock.
  const upsert = (label: string, condition: string): string => `
    INSERT INTO ${items} AS r (label, id, stamp, rank, expires, saved, data)
    SELECT ${label}, value ->> 0, ${number(1)}, ${number(2)}, ${now} + ${number(3)}, ${now}, value ->> 4
    FROM ${rowsOf('$4')} WHERE ${condition} ORDER BY 2
    ON CONFLICT (label, id) DO UPDATE SET
      stamp = excluded.stamp, rank = excluded.rank, expires = excluded.expires, saved = excluded.saved,
      data = excluded.data
    WHERE (excluded.stamp, excluded.rank) >= (r.stamp, r.rank)`;
  // The checkpoint is a row of the table of keys, so that it needs no new table, which a role may not be allowed to
  // create.
  const checkpoint = `$1 || ${lineFeed} || 'checkpoint'`;
  const wanted = 'saved >= CAST($4 AS bigint)';
  // Without statistics, PostgreSQL would take `label = $1` for rare, and sort all remaining rows for each page.
  const page = `
    SELECT label, id, octet_length(data) AS size FROM ${items} WHERE (label, id) > ($1, $2)
      AND (label, id) < ($1, $3) AND ${wanted}
    ORDER BY label, id LIMIT CAST($5 AS bigint)`;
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
      `SELECT 'key ' || id || ' ' || copies || ' ' || ${now} || ' ' || coalesce(CAST(${now} - ${lastSave} AS text), '') AS run
        FROM ${keys} WHERE label = $1`,
      `SELECT 'legacy ' || saved AS run FROM ${writers} WHERE label = $1 AND abs(generation) < ${FIRST_GENERATION}
        ORDER BY saved DESC LIMIT 1`,
      `SELECT 'checkpoint ' || id || ' ' || copies AS run FROM ${keys} WHERE label = ${checkpoint}`,
      `${writerRows} AND saved >= ${now} - ${RECENT_MS}`,
    ],
    rewrap: [
      `UPDATE ${keys} SET copies = $3 WHERE label = $1 AND id = $2 AND copies = $4`,
      `SELECT copies AS run FROM ${keys} WHERE label = $1 AND id = $2`,
    ],
    load: `
      SELECT id || ' ' || coalesce(CAST(expires - ${now} AS text), '') || ' ' || data AS run FROM ${items}
      WHERE label = $1 AND id > $2 AND ${wanted} AND id <= (
        SELECT max(id) FROM (
          SELECT id, sum(size) OVER (ORDER BY id) - size AS preceding_bytes FROM (${page}) page WHERE label = $1
        ) sums WHERE preceding_bytes < ${PAGE_BYTES})
      ORDER BY id`,
    save: [
      ...durable,
      `SELECT 'before ' || generation || ' ' || saved AS run FROM ${writers} WHERE label = $1 AND member = $3`,
      `INSERT INTO ${writers} (label, member, generation, saved) SELECT $1, $3, CAST($6 AS bigint), ${now} WHERE ${isIntact}
        ON CONFLICT (label, member) DO UPDATE SET generation = excluded.generation, saved = excluded.saved
        RETURNING 'after ' || generation || ' ' || saved AS run`,
      upsert('$1', isIntact),
    ],
    dropTies: `
      DELETE FROM ${items} WHERE label = $1 AND rank < ${DELETE_RANK} AND ${isIntact}
        AND (id, stamp) IN (SELECT value ->> 0, ${number(1)} FROM ${rowsOf('$5')})`,
    writers: [
      `SELECT 'copies ' || copies AS run FROM ${keys} WHERE label = $1 AND id = $2`,
      `${writerRows} AND member <> $3 AND saved >= CAST($7 AS bigint)`,
    ],
    checkpoint: `
      INSERT INTO ${keys} (label, id, copies) SELECT ${checkpoint}, CAST(${now} AS text), $9
      WHERE ${isIntact}
      ON CONFLICT (label) DO UPDATE SET id = excluded.id, copies = excluded.copies`,
    saveDropped: [...durable, upsert('$3', hasKey)],
    deleteDropped: `DELETE FROM ${items} WHERE label = $1`,
    prune: [
      `DELETE FROM ${items} WHERE (label, id) IN (
        SELECT label, id FROM ${items} WHERE label > $1 || ${lineFeed} || 'dropped ' AND label < $1 || ${lineFeed} || 'dropped!'
          AND saved < ${now} - ${DROPPED_TTL_MS} LIMIT ${PRUNE_LIMIT}) RETURNING '' AS run`,
      `DELETE FROM ${writers} WHERE label = $1 AND saved < ${lastSave} - ${WRITER_TTL_MS}`,
      // The condition stands twice, because PostgreSQL rechecks only the outer one after a concurrent write.
      `DELETE FROM ${items} WHERE label = $1 AND expires < CAST($2 AS bigint) AND id IN (
        SELECT id FROM ${items} WHERE label = $1 AND expires < CAST($2 AS bigint)
        LIMIT ${PRUNE_LIMIT}) RETURNING '' AS run`,
    ],
  };
}
