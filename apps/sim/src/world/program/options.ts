import { inspect } from 'node:util';
import { parseDuration } from '@ml/config/internal';
import { checkOptions as check, isRecord, type OptionNames } from '@ml/runtime/internal';
import { SimUsageError } from '../../errors.ts';

/** Milliseconds, or a string such as `500ms`, `30s`, `5m` or `1h30m`. */
export type Duration = number | string;

/** Environment variables, or a function that returns them for each replica. `index` counts replicas from 0. */
export type Env =
  | Readonly<Record<string, string>>
  | ((replica: {
      readonly name: string;
      readonly address: string;
      readonly index: number;
    }) => Readonly<Record<string, string>>);

/** What the simulated PostgreSQL holds when the replicas start. If both are given, `schema` comes first. */
export interface PostgresOptions {
  /** A file of SQL, or a folder whose `.sql` files run in the order of their paths. */
  readonly schema?: string | URL;
  /** A command that runs in the simulation: `node FILE`, a package's command such as `knex migrate:latest`, or `npm run SCRIPT`. */
  readonly migrate?: string;
  /** The server's `max_connections`. Default 100. */
  readonly maxConnections?: number;
}

/** What to simulate. */
export interface SimulateOptions {
  /** A JavaScript or TypeScript file: a path from the working directory, or a `file:` URL. */
  readonly program: string | URL;
  /** From 1 to 200. Default 3. */
  readonly replicas?: number;
  /** Decides all random numbers and latencies. Default 1. */
  readonly seed?: number;
  /** The program's command-line arguments. */
  readonly args?: readonly string[];
  /** The whole environment of a replica, apart from `HOSTNAME`, `TZ` and the variables of the option `postgres`. */
  readonly env?: Env;
  /**
   * Fakes by the name of a package, of a module of Node, of a file (`./db.js`), or `fetch`. All replicas share them. A fake is
   * an object with the module's exports, or the path of a file, which is loaded once and runs in virtual time.
   */
  readonly replace?: Readonly<Record<string, object | string>>;
  /** A PostgreSQL for all replicas, at `DATABASE_URL`. With `true` it is empty. It needs the package `@electric-sql/pglite`. */
  readonly postgres?: boolean | PostgresOptions;
  /** The wall clock at the start. Default: 1 January 2024, 00:00 UTC. */
  readonly startAt?: Date | string;
  /** The local time zone of the replicas whose `env` has no `TZ`, such as `Europe/Berlin`. Default `UTC`. */
  readonly timeZone?: string;
  /** Real files and folders that the program can read, besides its project and the working directory. */
  readonly files?: readonly string[];
  /** DNS names that list all replicas, besides those in the `join` option of `joinCluster()`. */
  readonly hostnames?: readonly string[];
  /** Restart a replica 1 s after it crashes or exits by itself. Default false: that fails the simulation. */
  readonly allowCrashes?: boolean;
  /** Fails the simulation where it cannot tell what would happen, as when transactions overlap. Default false: a warning. */
  readonly strict?: boolean;
  /** How many of the newest log lines are kept. Default 100,000. */
  readonly keepLogs?: number;
  /** Keeps every byte that replicas send, write or log, for `firstDifference()`. Default false. */
  readonly tracePayloads?: boolean;
}

/** The most replicas that a simulation can be asked for. */
export const MAX_REPLICAS = 200;
const MAX_DURATION_MS = 90 * 86_400_000;

/** @throws {SimUsageError} if the function `where` was given an option that it does not know */
export function checkOptions<T extends object>(
  where: string,
  options: T,
  known: NoInfer<OptionNames<T>>,
): void {
  const refuse = (message: string): Error => new SimUsageError(message);
  if (!isRecord(options))
    throw refuse(`${where}: the options are ${inspect(options)}; pass an object`);
  check<T>(where, options, known, { refuse });
}

/** @throws {SimUsageError} unless `value` is an integer in the range */
export function integer(what: string, value: number, least: number, most: number): number {
  if (Number.isInteger(value) && value >= least && value <= most) return value;
  throw new SimUsageError(`${what} is ${inspect(value)}; use an integer from ${least} to ${most}`);
}

/** A duration in milliseconds. @throws {SimUsageError} if it is none, or below `least` */
export function milliseconds(what: string, value: Duration, least = 0): number {
  const ms = typeof value === 'string' ? parseDuration(value) : value;
  if (typeof ms === 'number' && ms >= least && Math.abs(ms) <= MAX_DURATION_MS) return ms;
  const from = least > 0 ? `from ${least} ms ` : '';
  throw new SimUsageError(
    `${what} is ${inspect(value)}; use milliseconds or a string such as "30s" or "5m", ${from}up to 90 days`,
  );
}

/** @throws {SimUsageError} unless `value` is one of `allowed` */
export function oneOf<T extends string>(what: string, value: T, allowed: readonly T[]): T {
  if (allowed.includes(value)) return value;
  throw new SimUsageError(`${what} is ${inspect(value)}; use one of ${allowed.join(', ')}`);
}
