import { errorCode } from '@ml/runtime/internal';
import { encodeUtf8 } from '@ml/wire';
import { type Claim, keyOf, type Report, type Run } from '../jobs/core/run.ts';
import type { JobStore, Scope } from '../jobs/store.ts';
import type { Database, Values } from './database.ts';
import type { JobStatements } from './job-statements.ts';

/** A row of an index holds about 2,700 bytes, and includes the label. */
const MAX_NAME_BYTES = 2000;
const UNTRANSLATABLE_CHARACTER = '22P05';

type Row = Run & { readonly isWritten: boolean };

/** The runs of jobs in PostgreSQL. */
export class SqlJobStore implements JobStore {
  readonly #sql: JobStatements;
  readonly #leases: Database;
  readonly #chores: Database;
  /** Names that the database's encoding cannot hold. */
  readonly #untranslatable = new Set<string>();

  /** @param chores for slow queries, which must not delay a renewal */
  constructor(sql: JobStatements, leases: Database, chores: Database) {
    this.#sql = sql;
    this.#leases = leases;
    this.#chores = chores;
  }

  checkName(job: string): string | undefined {
    if (job.includes('\0')) return 'PostgreSQL cannot store the NUL character in its name';
    if (this.#untranslatable.has(job))
      return "the database's encoding cannot hold its name; rename the job, or use a UTF8 database";
    const { length } = encodeUtf8(job);
    if (length <= MAX_NAME_BYTES) return undefined;
    return `its name has ${length} bytes; PostgreSQL can index ${MAX_NAME_BYTES}`;
  }

  async claim(scope: Scope, given: readonly Claim[]): Promise<readonly Row[]> {
    const claims = given.filter(({ job }) => !this.#untranslatable.has(job));
    try {
      return await this.#claim(scope, claims);
    } catch (error) {
      const [first] = claims;
      if (errorCode(error) !== UNTRANSLATABLE_CHARACTER || first === undefined) throw error;
      if (claims.length === 1) this.#untranslatable.add(first.job);
      // Claim the runs one by one, so that a name which the database cannot encode does not stop the other jobs.
      const rows: Row[] = [];
      for (const claim of claims) rows.push(...(await this.claim(scope, [claim])));
      return rows;
    }
  }

  async renew(scope: Scope, runs: readonly Run[]): Promise<readonly number[]> {
    const leases = runs.map(({ job, at, token }) => ({ job, at, token }));
    return (await this.#batch(this.#sql.renew, scope, leases)).flatMap(({ token }) => token ?? []);
  }

  report(scope: Scope, reports: readonly Report[]): Promise<readonly Run[]> {
    return this.#batch(this.#sql.report, scope, reports);
  }

  sweep({ label }: Scope): Promise<readonly Run[]> {
    return rowsOf(this.#leases, this.#sql.sweep, [label]);
  }

  async history({ label }: Scope, job: string | undefined): Promise<readonly Run[]> {
    if (job !== undefined && this.checkName(job) !== undefined) return [];
    return await rowsOf(this.#chores, this.#sql.history, [label, job]);
  }

  async prune({ label }: Scope): Promise<void> {
    await rowsOf(this.#chores, this.#sql.prune, [label]);
  }

  async close(): Promise<void> {
    await this.#leases.close();
  }

  async #claim(scope: Scope, claims: readonly Claim[]): Promise<readonly Row[]> {
    const { insert, skip, retake } = this.#sql;
    const rows = new Map<string, Row>();
    for (const statement of [insert, skip, retake]) {
      const open = claims.filter((claim) => !rows.has(keyOf(claim)));
      if (!open.some(({ noOverlap }) => noOverlap || statement !== skip)) continue;
      for (const row of await this.#batch(statement, scope, open)) rows.set(keyOf(row), row);
    }
    return [...rows.values()];
  }

  #batch(text: string, { label, runner }: Scope, items: readonly object[]): Promise<Row[]> {
    return rowsOf(this.#leases, text, [label, runner, JSON.stringify(items)]);
  }
}

async function rowsOf(database: Database, text: string, values: Values): Promise<Row[]> {
  // The statements build exactly this shape.
  return (await database.transaction([text], values)).map((json) => JSON.parse(json) as Row);
}
