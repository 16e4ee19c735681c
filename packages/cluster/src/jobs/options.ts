import { isRecord, type OptionNames, unknownOption } from '@ml/runtime';
import { ClusterOptionsError } from '../errors.ts';
import type { Claim, RunId } from './core/run.ts';
import type { AnyOnceOptions, DrainOptions } from './types.ts';

export const DEFAULT_LEASE_MS = 30_000;
const DEFAULT_MAX_ATTEMPTS = 3;

/** For each option: whether a value is valid, and what to use otherwise. */
type Rules<T> = Record<keyof OptionNames<T>, readonly [(value: unknown) => boolean, string]>;

const JOB_FILTER = [
  (value: unknown): boolean =>
    typeof value === 'boolean' ||
    (Array.isArray(value) && value.every((job) => typeof job === 'string')),
  'true, or an array of job names',
] as const;

const ONCE_RULES: Rules<AnyOnceOptions> = {
  voters: [isIntegerIn(1, Number.MAX_SAFE_INTEGER), 'the number of your processes'],
  rerun: [(value) => typeof value === 'function', 'a function'],
  atMostOnce: JOB_FILTER,
  noOverlap: JOB_FILTER,
  maxAttempts: [isIntegerIn(1, 100), 'an integer from 1 to 100'],
  leaseMs: [isIntegerIn(2000, 86_400_000), 'an integer from 2000 to 86400000'],
  store: [
    (value) => isRecord(value) && typeof value['claim'] === 'function',
    'postgresStore(pool) from @ml/cluster/postgres',
  ],
};

const DRAIN_RULES: Rules<DrainOptions> = {
  timeoutMs: [(value) => typeof value === 'number' && value >= 0, 'a non-negative number'],
};

/** @throws {ClusterOptionsError} */
export function checkOnceOptions(options: AnyOnceOptions): void {
  check('once', options, ONCE_RULES);
  if (options.store !== undefined && options.voters !== undefined) {
    throw new ClusterOptionsError('once: a store needs no quorum, so leave out voters');
  }
}

/** The timeout of a drain, or 0. @throws {ClusterOptionsError} */
export function drainLimitMs(options: DrainOptions | undefined): number {
  // As a signal listener, `drain` gets the name of the signal.
  if (typeof options === 'string' || options === undefined) return 0;
  check('drain', options, DRAIN_RULES);
  return Number.isFinite(options.timeoutMs) ? (options.timeoutMs ?? 0) : 0;
}

export function claimOf(options: AnyOnceOptions, { job, at }: RunId): Claim {
  const { maxAttempts = DEFAULT_MAX_ATTEMPTS, leaseMs = DEFAULT_LEASE_MS } = options;
  const applies = (filter: AnyOnceOptions['noOverlap'] = false): boolean =>
    typeof filter === 'boolean' ? filter : filter.includes(job);
  const [atMostOnce, noOverlap] = [applies(options.atMostOnce), applies(options.noOverlap)];
  return { job, at, atMostOnce, noOverlap, maxAttempts, leaseMs };
}

function check<T>(where: string, options: T, rules: Rules<T>): void {
  if (!isRecord(options)) throw new ClusterOptionsError(`${where}: options must be an object`);
  const wrong = unknownOption(options, Object.keys(rules));
  if (wrong !== undefined) throw new ClusterOptionsError(`${where}: ${wrong}`);
  for (const [name, [isValid, wanted]] of Object.entries<Rules<T>[keyof T]>(rules)) {
    const value = options[name];
    if (value === undefined || isValid(value)) continue;
    const given = typeof value === 'object' ? 'invalid' : `the ${typeof value} ${String(value)}`;
    throw new ClusterOptionsError(`${where}: ${name} is ${given}; use ${wanted}`);
  }
}

function isIntegerIn(min: number, max: number): (value: unknown) => boolean {
  return (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
}
