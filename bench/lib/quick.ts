/**
 * Whether this is a smoke test, as `bench/quick.sh` starts it: tiny sizes, no target enforced and no page written. It is an
 * environment variable, so that workers inherit it.
 */
export const isQuick: boolean = process.env['ML_BENCH_QUICK'] === '1';

/** A size, count or duration: that of a real run, or that of a smoke test. */
export function sized<T>(full: T, quick: T): T {
  return isQuick ? quick : full;
}
