import { Buffer } from 'node:buffer';
import { errorCode, isRecord } from '@ml/runtime/internal';
import type { Database, Schema, Values } from './database.ts';

/** The part of a `pg` `Pool` that `postgresStore` uses. */
export interface PostgresPool {
  query(config: {
    text: string;
    values: unknown[];
  }): Promise<{ readonly rows: readonly unknown[] }>;
  on?(event: 'error', listener: (error: Error) => void): unknown;
}

/** A real `Pool` of `pg`. */
interface PgPool extends PostgresPool {
  readonly options: Readonly<Record<string, unknown>>;
  readonly Client: { readonly prototype: object };
  readonly ending: boolean;
  on(event: string, listener: (argument: never) => void): unknown;
  emit(event: string, argument: unknown): unknown;
  end(): Promise<void>;
}

/** The server ends a statement first. The client's limit is for a connection that has gone silent. */
const STATEMENT_TIMEOUT_MS = 9000;
const QUERY_TIMEOUT_MS = 10_000;
/** Local to the transaction, so that it works through a transaction pooler. */
const PREAMBLE = `SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCAL statement_timeout = ${STATEMENT_TIMEOUT_MS}`;
const UNDEFINED_TABLE = '42P01';
const TOO_MANY_CONNECTIONS = '53300';
/** A missing table, a serialization failure, a deadlock, and a lost race for a unique index. */
const RETRIED = new Set([UNDEFINED_TABLE, '40001', '40P01', '23505']);
const MAX_TRIES = 5;
/** Text that needs no escaping in a literal, whatever the session's settings. */
const PLAIN = /^[\w "[\]{}:,.+/=@-]*$/;

interface PostgresOptions {
  readonly pool: PostgresPool;
  readonly schema: Schema;
  /** Creates the error for a table that cannot be used. */
  readonly refusal: (message: string) => Error;
  /**
   * Whether to use the program's pool. By default a dedicated connection is used, which a busy program cannot occupy.
   */
  readonly isShared?: boolean;
}

/** PostgreSQL through `pg`. A transaction is one round trip, so a paused process holds no locks in the server. */
export class Postgres implements Database {
  readonly #options: PostgresOptions;
  #own: PgPool | undefined;
  #isPrepared: boolean = false;

  constructor(options: PostgresOptions) {
    this.#options = options;
  }

  async transaction(statements: readonly string[], values: Values): Promise<readonly string[]> {
    for (let tries = 1; ; tries += 1) {
      try {
        if (!this.#isPrepared) await this.#prepare();
        return await this.#query(statements, values);
      } catch (error) {
        const code = errorCode(error) ?? '';
        if (code === UNDEFINED_TABLE) this.#isPrepared = false;
        if (tries === MAX_TRIES || !RETRIED.has(code)) throw error;
      }
    }
  }

  async close(): Promise<void> {
    const own = this.#own;
    this.#own = undefined;
    await own?.end().catch((_alreadyBroken) => {});
  }

  /** Creates the tables only if they are missing, so a role without the right to do so can use existing ones. */
  async #prepare(): Promise<void> {
    const { schema, refusal } = this.#options;
    const { name, version, table } = schema;
    const describe = `SELECT coalesce(obj_description(oid, 'pg_class'), '') AS run FROM pg_class WHERE oid = to_regclass($1)`;
    let [comment] = await this.#query([describe], [table]);
    if (comment === undefined) {
      await this.#query([createOnce(schema)], []);
      [comment = ''] = await this.#query([describe], [table]);
    }
    if (comment !== `${name} ${version}`) {
      throw refusal(
        comment.startsWith(name)
          ? `the table ${table} has ${comment}, and this release reads version ${version}; upgrade @ml/cluster`
          : `the table ${table} lacks the comment "${name} ${version}", so it may hold other data; give postgresStore another table`,
      );
    }
    this.#isPrepared = true;
  }

  async #query(statements: readonly string[], values: Values): Promise<readonly string[]> {
    const { pool, isShared = false } = this.#options;
    const [first = ''] = statements;
    // A client other than `pg` may accept only one statement in a query.
    if (!isPgPool(pool) && statements.length === 1) return await send(pool, first, [...values]);
    const literals = values.map(literal);
    const text = [PREAMBLE, ...statements]
      .join(';\n')
      .replace(/\$(\d)/g, (_match, at) => literals[Number(at) - 1] ?? 'NULL');
    if (isShared || !isPgPool(pool) || pool.ending) return await send(pool, text);
    this.#own ??= poolOfOne(pool);
    try {
      return await send(this.#own, text);
    } catch (error) {
      if (errorCode(error) === TOO_MANY_CONNECTIONS) return await send(pool, text);
      throw error;
    }
  }
}

function createOnce({ name, version, table, create }: Schema): string {
  return `
    DO $$ BEGIN
      PERFORM pg_advisory_xact_lock(hashtext('${name.split(' ')[0]}'), 0);
      ${create.join(';\n')};
      COMMENT ON TABLE ${table} IS '${name} ${version}';
    EXCEPTION WHEN duplicate_table THEN NULL;
    END $$`;
}

/** Several statements in one message cannot have parameters. Other text travels as base64, and so is never read as SQL. */
function literal(value: string | undefined): string {
  if (value === undefined) return 'NULL';
  if (PLAIN.test(value)) return `'${value}'::text`;
  return `convert_from(decode('${Buffer.from(value).toString('base64')}', 'base64'), 'UTF8')`;
}

async function send(pool: PostgresPool, text: string, values: unknown[] = []): Promise<string[]> {
  const config = { text, values, query_timeout: QUERY_TIMEOUT_MS };
  const results = [await pool.query(config)].flat();
  return results.flatMap(({ rows }) => rows.map((row) => String(isRecord(row) ? row['run'] : row)));
}

function isPgPool(pool: PostgresPool): pool is PgPool {
  return 'Client' in pool && 'options' in pool && '_pulseQueue' in pool;
}

/** A pool with the settings and the `connect` listeners of the program's, and one connection. */
function poolOfOne(pool: PgPool): PgPool {
  // A subclass may take other arguments.
  let base = Object.getPrototypeOf(pool);
  while (!Object.hasOwn(base, '_pulseQueue')) base = Object.getPrototypeOf(base);
  const options = {
    ...pool.options,
    // The password is not enumerable, so the spread above misses it.
    ...('password' in pool.options && { password: pool.options['password'] }),
    max: 1,
    min: 0,
    idleTimeoutMillis: QUERY_TIMEOUT_MS,
    connectionTimeoutMillis: QUERY_TIMEOUT_MS,
    // Before pg 8.7, a client has no `unref()`, which this option needs.
    allowExitOnIdle: 'unref' in pool.Client.prototype,
  };
  const own: PgPool = new base.constructor(options, pool.Client);
  // The next query reports an outage.
  own.on('error', () => {});
  own.on('connect', (client) => pool.emit('connect', client));
  return own;
}
