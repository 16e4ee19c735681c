/** Clients that add something to another client. */
export { type MeteredKvOptions, meteredKv } from './client/metered.ts';
export { type MultiKv, type MultiKvOptions, type MultiKvStore, multiKv } from './client/multi.ts';
export { withKeyPrefix } from './client/prefix.ts';
// Also exported from this entry point, for codecs and clients that must not load the gossip package.
export { CodecError, KeyDeletedError } from './errors.ts';
