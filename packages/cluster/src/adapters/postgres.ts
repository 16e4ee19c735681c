import { errorCode, isRecord, unknownOption } from '@ml/runtime';
import { encodeUtf8 } from '@ml/wire';
import { checkOptions } from '../arguments.ts';
import { ClusterOptionsError } from '../errors.ts';
import { type Claim, keyOf, type Report, type Run } from '../jobs/core/run.ts';
import { JobStoreError } from '../jobs/errors.ts';
import type { JobStore, Scope } from '../jobs/store.ts';
import { SCHEMA_COMMENT, SCHEMA_VERSION, statements } from '../stores/job-statements.ts';

/** The part of a `pg` `Pool` that {@link postgresStore} uses. */
export interface PostgresPool {
  query(config: {
    text: string;
    values: unknown[];
  }): Promise<{ readonly rows: readonly unknown[] }>;
  on?(event: 'error', listener: (error: Error) => void): unknown;
}

/** Options of {@link postgresStore}. */
export interface PostgresStoreOptions {
  /** `name` or `schema.name`, of lower-case letters, digits and `_`, each at most 50 long. Default `ml_runs`. */
  readonly table?: string;
}

const TABLE = /^([a-z_][a-z0-9_]{0,49}\.)?[a-z_][a-z0-9_]{0,49}$/;
/** A row of an index holds about 2,700 bytes, and includes the label. */
const MAX_NAME_BYTES = 2000;
/** Makes `pg` discard a connection that has gone silent, instead of leaking it from the pool. */
const QUERY_TIMEOUT_MS = 10_000;
const UNDEFINED_TABLE = '42P01';
/** Serialization failure, deadlock, and a takeover that lost a race for the `noOverlap` index. */
const RETRIED = new Set(['40001', '40P01', '23505']);
const MAX_TRIES = 5;

type Row = Run & { readonly isWritten: boolean };

/**
 * Keeps the claims of `cluster.once()` in PostgreSQL: `cluster.once({ store: postgresStore(pool) })`. Each run is claimed
 * once across any partition and a restart of the whole cluster. The table is created on first use, and pruned. Clusters that
 * share it need different labels.
 *
 * The pool stays yours: end it after `cluster.leave()`.
 * @throws {ClusterOptionsError}
 */
export function postgresStore(pool: PostgresPool, options: PostgresStoreOptions = {}): JobStore {
  checkOptions('postgresStore', options);
  const { table = 'ml_runs' } = options;
  const wrong = unknownOption(options, ['table']);
  if (wrong !== undefined) throw new ClusterOptionsError(`postgresStore: ${wrong}`);
  if (typeof Object(pool).query !== 'function') {
    throw new ClusterOptionsError('postgresStore: the first argument must be a pg Pool');
  }
  if (typeof table !== 'string' || !TABLE.test(table)) {
    throw new ClusterOptionsError(
      `postgresStore: table is ${JSON.stringify(table)}; use name or schema.name, each of at most 50 lower-case letters, digits and _`,
    );
  }
  // A pool without a listener ends the process when an idle connection breaks. The next query reports an outage.
  pool.on?.('error', () => {});
  return new PostgresStore(pool, table);
}

class PostgresStore implements JobStore {
  readonly #pool: PostgresPool;
  readonly #table: string;
  readonly #sql: ReturnType<typeof statements>;
  #isPrepared: boolean = false;

  constructor(pool: PostgresPool, table: string) {
    const parts = table.split('.');
    this.#pool = pool;
    this.#table = parts.map((part) => `"${part}"`).join('.');
    this.#sql = statements(this.#table, parts.at(-1) ?? table);
  }

  checkName(job: string): string | undefined {
    if (job.includes('\0')) return 'PostgreSQL cannot store the NUL character in its name';
    const { length } = encodeUtf8(job);
    if (length <= MAX_NAME_BYTES) return undefined;
    return `its name has ${length} bytes; PostgreSQL can index ${MAX_NAME_BYTES}`;
  }

  async claim(scope: Scope, claims: readonly Claim[]): Promise<readonly Row[]> {
    const { insert, skip, retake } = this.#sql;
    const rows = new Map<string, Row>();
    for (const statement of [insert, skip, retake]) {
      const open = claims.filter((claim) => !rows.has(keyOf(claim)));
      if (!open.some(({ noOverlap }) => noOverlap || statement !== skip)) continue;
      for (const row of await this.#batch(statement, scope, open)) rows.set(keyOf(row), row);
    }
    return [...rows.values()];
  }

  async renew(scope: Scope, runs: readonly Run[]): Promise<readonly number[]> {
    const leases = runs.map(({ job, at, token }) => ({ job, at, token }));
    return (await this.#batch(this.#sql.renew, scope, leases)).flatMap(({ token }) => token ?? []);
  }

  report(scope: Scope, reports: readonly Report[]): Promise<readonly Run[]> {
    return this.#batch(this.#sql.report, scope, reports);
  }

  sweep({ label }: Scope): Promise<readonly Run[]> {
    return this.#rows(this.#sql.sweep, [label]);
  }

  async history({ label }: Scope, job: string | undefined): Promise<readonly Run[]> {
    if (job !== undefined && this.checkName(job) !== undefined) return [];
    return await this.#rows(this.#sql.history, [label, job]);
  }

  async prune({ label }: Scope): Promise<void> {
    await this.#rows(this.#sql.prune, [label]);
  }

  #batch(text: string, { label, runner }: Scope, items: readonly object[]): Promise<Row[]> {
    return this.#rows(text, [label, runner, JSON.stringify(items)]);
  }

  async #rows(text: string, values: unknown[]): Promise<Row[]> {
    for (let tries = 1; ; tries += 1) {
      try {
        if (!this.#isPrepared) await this.#prepare();
        // The statements build exactly this shape.
        return (await this.#query(text, values)).map((json) => JSON.parse(json) as Row);
      } catch (error) {
        const code = errorCode(error) ?? '';
        if (code === UNDEFINED_TABLE) this.#isPrepared = false;
        if (tries === MAX_TRIES || !(RETRIED.has(code) || code === UNDEFINED_TABLE)) throw error;
      }
    }
  }

  /** Creates the table only if it is missing, so a role without the right to do so can use an existing one. */
  async #prepare(): Promise<void> {
    const describe = `SELECT coalesce(obj_description(oid, 'pg_class'), '') AS run FROM pg_class WHERE oid = to_regclass($1)`;
    let [comment] = await this.#query(describe, [this.#table]);
    if (comment === undefined) {
      await this.#query(this.#sql.create, []);
      [comment = ''] = await this.#query(describe, [this.#table]);
    }
    if (comment !== `${SCHEMA_COMMENT} ${SCHEMA_VERSION}`) {
      throw new JobStoreError(
        comment.startsWith(SCHEMA_COMMENT)
          ? `the table ${this.#table} has ${comment}, and this release reads version ${SCHEMA_VERSION}; upgrade @ml/cluster`
          : `the table ${this.#table} lacks the comment "${SCHEMA_COMMENT} ${SCHEMA_VERSION}", so it may hold other data; give postgresStore another table`,
      );
    }
    this.#isPrepared = true;
  }

  /** The column `run` of each row. */
  async #query(text: string, values: unknown[]): Promise<string[]> {
    const config = { text, values, query_timeout: QUERY_TIMEOUT_MS };
    const { rows } = await this.#pool.query(config);
    return rows.map((row) => String(isRecord(row) ? row['run'] : row));
  }
}
