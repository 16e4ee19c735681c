import { optionRules } from '@ml/runtime';
import type { Cluster } from '../api.ts';
import { checkRules, MAX_TTL_MS } from '../arguments.ts';
import { ClusterOptionsError } from '../errors.ts';
import { ShardedClient } from '../sharded/client.ts';
import { hostOf } from '../sharded/host.ts';
import type { RateLimitStoreOptions } from './rate-limit.ts';

const DEFAULT_MAX_BYTES = 256 * 1024 * 1024;

/**
 * The counters of a library's rate limits. Calls with the same name share them.
 * @param where the function that needs them @throws {ClusterOptionsError}
 */
export function openCounters(
  where: string,
  library: string,
  cluster: Cluster,
  options: RateLimitStoreOptions,
): ShardedClient {
  const host = hostOf(cluster, where);
  checkRules(where, options, {
    name: optionRules.string,
    maxBytes: optionRules.integer(1, Number.MAX_SAFE_INTEGER),
  });
  const name = `${library}/${encodeURIComponent(options.name ?? 'default')}`;
  const maxBytes = options.maxBytes ?? DEFAULT_MAX_BYTES;
  const counters = host.stores.singleton(
    name,
    () => new ShardedClient(host, { name, maxBytes, backups: 1, evicts: true }),
  );
  const inForce = counters.store.options.maxBytes;
  if (options.maxBytes === undefined || maxBytes === inForce) return counters;
  throw new ClusterOptionsError(
    `${where}: the store of this name has a maxBytes of ${inForce}; give it to the first call, or use another name`,
  );
}

/** A library's window as a TTL. 0 would mean no expiry here, and means an empty window there. */
export function ttlOf(windowMs: number): number {
  return windowMs > 0 ? Math.min(windowMs, MAX_TTL_MS) : Number.MIN_VALUE;
}
