/** For the other `@ml` packages of the same version. These exports can change in any release. */
export { DEFAULT_KEEP_LAST_GOOD_MS } from './provider.ts';
export { hasDnsPrefix, isDynamic, joinEntries, parseSpec } from './spec.ts';
