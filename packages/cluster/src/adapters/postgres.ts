import { checkRules } from '../arguments.ts';
import { jobSchema, jobStatements } from '../databases/job-statements.ts';
import { SqlJobStore } from '../databases/job-store.ts';
import { lockSchema, SqlLockQueues } from '../databases/lock-store.ts';
import { mapStatements } from '../databases/map-statements.ts';
import { SqlMapDatabase } from '../databases/node-map-database.ts';
import { Postgres, type PostgresPool } from '../databases/node-postgres.ts';
import { ClusterOptionsError } from '../errors.ts';
import { JobStoreError } from '../jobs/errors.ts';
import type { JobStore } from '../jobs/store.ts';
import type { ArbiterOptions, LockStore } from '../locks/arbiter.ts';
import { StoreArbiter } from '../locks/store-arbiter.ts';
import { type MapDatabaseOptions, type MapStore, PersistError } from '../maps/persistence/store.ts';

export type { PostgresPool };

/** Options of {@link postgresStore}. */
export interface PostgresStoreOptions {
  /**
   * The table of jobs: `name` or `schema.name`, of lower-case letters, digits and `_`, each at most 50 long. Locks and maps
   * then use `name_locks` and `name_maps`. Default: `ml_runs`, `ml_locks` and `ml_maps`.
   */
  readonly table?: string | undefined;
}

const TABLE = /^([a-z_][a-z0-9_]{0,49}\.)?[a-z_][a-z0-9_]{0,49}$/;
const listened = new WeakSet<PostgresPool>();

/**
 * PostgreSQL as the store of jobs, locks or maps: pass it to `cluster.once({ store })`, `cluster.locks({ store })` or
 * `joinCluster({ persist })`. Tables are created on first use, and pruned. Clusters that share them need different labels.
 *
 * Each of the three uses opens one connection with the pool's settings. The pool stays yours: end it after `shutdown()`.
 * @throws {ClusterOptionsError}
 */
export function postgresStore(
  pool: PostgresPool,
  options: PostgresStoreOptions = {},
): JobStore & LockStore & MapStore {
  check(pool, options);
  // A pool without a listener ends the process when an idle connection breaks. The next query reports an outage.
  if (!listened.has(pool)) pool.on?.('error', () => {});
  listened.add(pool);
  const { table: runs = 'ml_runs' } = options;
  const prefix = options.table ?? 'ml';
  const jobs = {
    pool,
    schema: jobSchema(quote(runs), runs.replace(/.*\./, '')),
    refusal: (message: string) => new JobStoreError(message),
  };
  const chores = new Postgres({ ...jobs, isShared: true });
  const store = new SqlJobStore(jobStatements(quote(runs)), new Postgres(jobs), chores);
  return Object.assign(store, {
    openLocks: (arbiter: ArbiterOptions) => {
      const table = quote(`${prefix}_locks`);
      const database = new Postgres({ pool, schema: lockSchema(table), refusal: Error });
      return new StoreArbiter(arbiter, new SqlLockQueues(database, table));
    },
    openMaps: (scope: MapDatabaseOptions) => {
      const sql = mapStatements('postgres', (suffix) => quote(`${prefix}_maps${suffix}`));
      const refusal = (message: string): Error => new PersistError(message);
      return new SqlMapDatabase(new Postgres({ pool, schema: sql.schema, refusal }), sql, scope);
    },
  });
}

function quote(table: string): string {
  return `"${table.replace('.', '"."')}"`;
}

/** @throws {ClusterOptionsError} */
function check(pool: PostgresPool, options: PostgresStoreOptions): void {
  checkRules('postgresStore', options, {
    table: [
      (value) => typeof value === 'string' && TABLE.test(value),
      'name or schema.name, each of at most 50 lower-case letters, digits and _',
    ],
  });
  if (typeof Object(pool).query !== 'function') {
    throw new ClusterOptionsError('postgresStore: the first argument must be a pg Pool');
  }
}
