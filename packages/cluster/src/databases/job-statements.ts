import { UNCLAIMED_MS } from '../jobs/core/grants.ts';
import { HISTORY_MS, HISTORY_RUNS } from '../jobs/core/run-table.ts';
import { DURABLE, type Schema } from './database.ts';

type Statement = 'insert' | 'skip' | 'retake' | 'renew' | 'report' | 'sweep' | 'history' | 'prune';

export type JobStatements = Readonly<Record<Statement, string>>;

const NOW = 'clock_timestamp()';
const ACTIVE = "r.state IN ('running', 'overdue')";
const OPEN = "r.state IN ('running', 'overdue', 'interrupted')";
const UNCLAIMED = `${NOW} + ${ms(UNCLAIMED_MS)}`;

/** `$1` is the label, `$2` the runner and `$3` a JSON array. Rows come back as JSON, which no type parser changes. */
const CLAIMS = `
  -- Claims of one cluster take turns, so tokens grow in the order of their commits.
  turn AS (SELECT pg_advisory_xact_lock(hashtext('ml-jobs'), hashtext($1)) WHERE ${DURABLE}),
  c AS (
    SELECT job, ${timestamp('"at"')} AS due, "atMostOnce", "noOverlap", "maxAttempts", "leaseMs"
    FROM turn, json_to_recordset($3::json) AS
      x(job text, "at" bigint, "atMostOnce" bool, "noOverlap" bool, "maxAttempts" int, "leaseMs" int)
  )`;

/** @param table a quoted identifier */
export function jobSchema(table: string, indexPrefix: string): Schema {
  const create = [
    `CREATE TABLE ${table} (
      label text, job text, due timestamptz, PRIMARY KEY (label, job, due),
      state text NOT NULL, runner text NOT NULL, attempt int NOT NULL, token bigserial,
      at_most_once bool NOT NULL, no_overlap bool NOT NULL, max_attempts int NOT NULL, lease_ms int NOT NULL,
      started timestamptz NOT NULL DEFAULT ${NOW}, ended timestamptz, expires timestamptz NOT NULL
    )`,
    `CREATE UNIQUE INDEX "${indexPrefix}_no_overlap" ON ${table} (label, job) WHERE state = 'running' AND no_overlap`,
    `CREATE INDEX "${indexPrefix}_open" ON ${table} (label) WHERE state IN ('running', 'overdue', 'interrupted')`,
  ];
  return { name: 'ml-jobs schema', version: 1, table, create };
}

/**
 * The statements for one table. Each is its own transaction and leaves no state in the session, so they work through a
 * transaction pooler.
 * @param table a quoted identifier
 */
export function jobStatements(table: string): JobStatements {
  const insert = (state: string, attempt: number, ended: string, where: string): string => `
    WITH ${CLAIMS}
    INSERT INTO ${table} AS r
      (label, job, due, runner, state, attempt, at_most_once, no_overlap, max_attempts, lease_ms, ended, expires)
    SELECT $1, job, due, $2, '${state}', ${attempt}, "atMostOnce", "noOverlap", "maxAttempts", "leaseMs",
      ${ended}, ${NOW} + ${ms('"leaseMs"')}
    FROM c WHERE ${where} ORDER BY due
    ON CONFLICT DO NOTHING
    RETURNING ${record(true)}`;
  const ranked = `
    SELECT *, row_number() OVER (PARTITION BY job ORDER BY due DESC) AS rank FROM ${table} WHERE label = $1`;
  /** The state of a run whose runner is gone after `attempt` attempts. */
  const interrupt = (attempt: string): string =>
    `CASE WHEN r.at_most_once OR ${attempt} >= r.max_attempts THEN 'lost' ELSE 'interrupted' END`;

  return {
    // The primary key admits one claim for each run, and the unique index one running run for each `noOverlap` job.
    insert: insert('running', 1, 'NULL', 'true'),
    skip: insert('skipped', 0, NOW, '"noOverlap"'),

    // Takes over interrupted runs, and confirms grants whose answer was lost. Returns the other records as they are.
    retake: `
      WITH ${CLAIMS},
      takeable AS (
        SELECT DISTINCT ON (r.job, CASE WHEN NOT r.no_overlap THEN r.due END) r.job, r.due, c."leaseMs"
        FROM ${table} r JOIN c USING (job, due)
        WHERE r.label = $1 AND (r.state = 'running' AND r.runner = $2 OR r.state = 'interrupted' AND NOT c."atMostOnce")
          AND NOT (r.no_overlap AND EXISTS (
            SELECT FROM ${table} o WHERE o.label = $1 AND o.job = r.job AND o.due <> r.due AND o.state = 'running'))
      ),
      taken AS (
        UPDATE ${table} r SET
          state = 'running', runner = $2, token = DEFAULT, started = ${NOW},
          attempt = r.attempt + (r.state = 'interrupted')::int,
          lease_ms = t."leaseMs", expires = ${NOW} + ${ms('t."leaseMs"')}
        FROM takeable t
        WHERE r.label = $1 AND r.job = t.job AND r.due = t.due AND (r.state = 'interrupted'
          OR r.state = 'running' AND r.runner = $2)
        RETURNING r.job, r.due, ${record(true)}
      )
      SELECT run FROM taken
      UNION ALL
      SELECT ${record(false)} FROM ${table} r JOIN c USING (job, due)
      WHERE r.label = $1 AND (r.job, r.due) NOT IN (SELECT job, due FROM taken)`,

    renew: `
      UPDATE ${table} r SET expires = ${NOW} + ${ms('r.lease_ms')}
      FROM json_to_recordset($3::json) AS x(job text, "at" bigint, token bigint)
      WHERE r.label = $1 AND r.runner = $2 AND r.job = x.job AND r.due = ${timestamp('x."at"')}
        AND r.token = x.token AND ${ACTIVE} AND ${DURABLE}
      RETURNING ${record(true)}`,

    // As `reported` in jobs/core/run.ts.
    report: `
      UPDATE ${table} r SET
        state = CASE x.outcome
          WHEN 'interrupted' THEN ${interrupt('r.attempt')}
          WHEN 'unused' THEN ${interrupt('r.attempt - 1')}
          ELSE x.outcome END,
        runner = $2, attempt = x.attempt - (x.outcome = 'unused')::int, ended = ${NOW},
        started = CASE WHEN r.token = x.token THEN r.started ELSE ${timestamp('x."startedAt"')} END,
        expires = CASE WHEN x.outcome = 'overdue' THEN r.expires ELSE ${UNCLAIMED} END
      FROM json_to_recordset($3::json)
        AS x(job text, "at" bigint, token bigint, attempt int, outcome text, "startedAt" bigint)
      WHERE ${DURABLE} AND r.label = $1 AND r.job = x.job AND r.due = ${timestamp('x."at"')} AND (
        ${ACTIVE} AND r.token = x.token
        OR ${ACTIVE} AND x.outcome IN ('succeeded', 'finished')
        OR r.state IN ('interrupted', 'lost') AND x.outcome IN ('succeeded', 'finished', 'failed'))
      RETURNING ${record(true)}`,

    sweep: `
      WITH expired AS (
        UPDATE ${table} r SET
          state = CASE WHEN r.state = 'interrupted' THEN 'lost' ELSE ${interrupt('r.attempt')} END,
          ended = ${NOW}, expires = ${UNCLAIMED}
        WHERE r.label = $1 AND ${OPEN} AND r.expires < ${NOW} AND ${DURABLE}
        RETURNING r.job, r.due, ${record(true)}
      )
      SELECT run FROM expired
      UNION ALL
      SELECT ${record(false)} FROM ${table} r
      WHERE r.label = $1 AND ${OPEN} AND (r.job, r.due) NOT IN (SELECT job, due FROM expired)`,

    // Skips through the primary key from one job name to the next, instead of reading every row.
    history: `
      WITH RECURSIVE jobs AS (
        SELECT coalesce($2::text, (SELECT min(job) FROM ${table} WHERE label = $1)) AS job
        UNION ALL
        SELECT (SELECT min(job) FROM ${table} WHERE label = $1 AND job > jobs.job)
        FROM jobs WHERE jobs.job IS NOT NULL AND $2::text IS NULL
      )
      SELECT ${record(false)} FROM jobs, LATERAL (
        SELECT * FROM ${table} WHERE label = $1 AND job = jobs.job ORDER BY due DESC LIMIT ${HISTORY_RUNS}) r`,

    prune: `
      DELETE FROM ${table} r USING (${ranked}) old
      WHERE r.label = $1 AND r.job = old.job AND r.due = old.due AND NOT ${OPEN}
        AND r.ended < ${NOW} - CASE WHEN old.rank > ${HISTORY_RUNS} THEN interval '1 day' ELSE ${ms(HISTORY_MS)} END`,
  };
}

/** The row `r` as a `Run`. */
function record(isWritten: boolean): string {
  const unixMs = (column: string): string => `round(extract(epoch FROM ${column}) * 1000)`;
  return `json_build_object(
    'job', r.job, 'at', ${unixMs('r.due')}, 'state', r.state, 'runner', r.runner, 'attempt', r.attempt, 'token', r.token,
    'atMostOnce', r.at_most_once, 'maxAttempts', r.max_attempts, 'leaseMs', r.lease_ms,
    'startedAt', ${unixMs('r.started')}, 'endedAt', CASE WHEN ${OPEN} THEN 0 ELSE ${unixMs('r.ended')} END,
    'isWritten', ${isWritten})::text AS run`;
}

function ms(count: string | number): string {
  return `${count} * interval '1 millisecond'`;
}

function timestamp(unixMs: string): string {
  return `(timestamptz 'epoch' + ${ms(unixMs)})`;
}
