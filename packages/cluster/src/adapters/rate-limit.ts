import { MlError, warnUnknownOptions } from '@ml/runtime';
import type { Cluster } from '../api.ts';
import { checkMaxBytes, refuseNull } from '../arguments.ts';
import { ClusterOptionsError } from '../errors.ts';
import { type ShardedClient, wireKey } from '../sharded/client.ts';
import type { Count } from '../sharded/core/operation.ts';
import { hostOf, type StoreContext } from '../sharded/host.ts';
import { DEFAULT_MAX_BYTES, newCounters, type RateLimitStoreOptions } from './counters.ts';
import type { ClientRateLimitInfo, LimitMethods, LimitStore } from './store-types.ts';

export type { RateLimitStoreOptions };

/**
 * A store for express-rate-limit and hono-rate-limiter that counts over all processes. Each counter lives in the memory of
 * one process, the owner of its key, with a backup in another. A crash loses at most the last 100 ms of hits.
 *
 * Call it right after `joinCluster`, in all processes that have the limit. Processes that do not call it hold no counters:
 *
 * ```js
 * app.use(rateLimit({ windowMs: 60_000, limit: 100, store: rateLimitStore(cluster) }));
 * ```
 *
 * In a partition each side counts alone, and the counts are added afterwards. If no owner answers, express-rate-limit
 * reports the error, or lets the request pass with `passOnStoreError`.
 * @throws {ClusterOptionsError} when this process has a limit of that name, or an option is invalid
 */
export function rateLimitStore(cluster: Cluster, options: RateLimitStoreOptions = {}): LimitStore {
  const where = 'rateLimitStore';
  const host = hostOf(cluster, where);
  refuseNull(where, options);
  warnUnknownOptions(where, options, { name: true, maxBytes: true }, host.runtime.log);
  const { name = 'default', maxBytes = DEFAULT_MAX_BYTES } = options;
  try {
    return new RateLimitStore(host, name, checkMaxBytes(where, maxBytes));
  } catch (error) {
    if (!MlError.is(error, 'ML_CLUSTER_HANDLER_EXISTS')) throw error;
    throw new ClusterOptionsError(
      `rateLimitStore: this process already has a limit with the name "${name}"; give this one another, such as { name: 'login' }. If a module is loaded twice, as with hot reload, keep its limiter on globalThis`,
    );
  }
}

class RateLimitStore implements LimitMethods {
  readonly localKeys = false;
  /** express-rate-limit takes it to tell apart the counters of one client. */
  readonly prefix: string;
  readonly #host: StoreContext;
  readonly #counters: ShardedClient;
  #windowMs = 60_000;

  constructor(host: StoreContext, name: string, maxBytes: number) {
    this.prefix = `${name}:`;
    this.#host = host;
    this.#counters = newCounters(host, `rate-limit/${name}`, maxBytes);
  }

  init({ windowMs }: { readonly windowMs: number }): void {
    // 0 would mean no expiry here, and means an empty window there.
    this.#windowMs = Number(windowMs) > 0 ? Number(windowMs) : Number.MIN_VALUE;
  }

  async get(key: string): Promise<ClientRateLimitInfo | undefined> {
    const count = await this.#counters.count(wireKey(key));
    return count && this.#info(count);
  }

  async increment(key: string): Promise<ClientRateLimitInfo> {
    return this.#info(await this.#counters.increment(wireKey(key), 1, this.#windowMs));
  }

  async decrement(key: string): Promise<void> {
    await this.#counters.decrement(wireKey(key));
  }

  async resetKey(key: string): Promise<void> {
    await this.#counters.delete(wireKey(key));
  }

  async resetAll(): Promise<void> {
    await this.#counters.store.clear();
  }

  #info([totalHits, leftMs]: Count): ClientRateLimitInfo {
    return { totalHits, resetTime: new Date(this.#host.runtime.clock.unixMs() + leftMs) };
  }
}
