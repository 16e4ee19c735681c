/** What a statement's `$1`, `$2`, … can be. */
export type Values = readonly (string | undefined)[];

/** Tables that are created together, and carry one version. */
export interface Schema {
  /** As in `ml-jobs schema`. */
  readonly name: string;
  readonly version: number;
  /** The quoted name of the table that carries the version. */
  readonly table: string;
  readonly create: readonly string[];
}

/** A SQL database, for the statements of one schema. It creates the tables when they are missing. */
export interface Database {
  /** Runs statements as one transaction, and returns the column `run` of all their rows. */
  transaction(statements: readonly string[], values: Values): Promise<readonly string[]>;
  /** Ends the connection. A later transaction opens another. Never rejects. */
  close(): Promise<void>;
}

/**
 * A condition for PostgreSQL that is always true, and makes its transaction's commit durable. With `synchronous_commit=off`, a
 * crash of the server would undo acknowledged writes and grants. Stricter settings stay.
 */
export const DURABLE =
  "(SELECT set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true) <> '')";

/** JSON that any database encoding can hold. */
export function asciiJson(value: unknown): string {
  return JSON.stringify(value).replace(
    /[^ -~]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
