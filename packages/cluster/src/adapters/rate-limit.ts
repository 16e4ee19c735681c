import type { ClientRateLimitInfo, Options, Store } from 'express-rate-limit';
import type { LRUCache } from 'lru-cache';
import type { Cluster } from '../api.ts';
import { ClusterOptionsError, HandlerExistsError } from '../errors.ts';
import { OwnedValues } from '../owned/owned-values.ts';

const MAX_BYTES = 64 * 1024 * 1024;
/** About how many bytes the counter of a client takes in addition to its key. */
const COUNTER_BYTES = 150;

/** Options of {@link rateLimitStore}. */
export interface RateLimitStoreOptions {
  /** Each limit needs a name of its own, the same in all processes. Default: `default`. */
  readonly name?: string;
}

/** Hits of a client, and the milliseconds until its window ends. */
type Count = readonly [hits: number, leftMs: number];

/**
 * A store for express-rate-limit that counts over all processes and needs no server: the counter of each client lives
 * in the memory of one process, the owner of the client's key. When that process ends, or a new one becomes the owner,
 * the clients that it counted start again from 0.
 *
 * Call it right after `joinCluster`, in all processes that have the limit. The others count nothing:
 *
 * ```js
 * app.use(rateLimit({ windowMs: 60_000, limit: 100, store: rateLimitStore(cluster) }));
 * ```
 *
 * While processes neither come nor go, limits are exact. While the network is cut in two, each side counts alone. A
 * request waits for an owner that stands still until it is declared dead, about 2 s; if nobody can count,
 * express-rate-limit reports the error, or lets the request pass with `passOnStoreError`. A process counts up to about
 * 300 000 clients. Beyond that, it forgets those that it has not seen for the longest time.
 * @throws {ClusterOptionsError} when this process has a limit of that name
 */
export function rateLimitStore(cluster: Cluster, options: RateLimitStoreOptions = {}): Store {
  const { name = 'default' } = options;
  try {
    return new ClusterCounters(cluster, name);
  } catch (error) {
    if (!(error instanceof HandlerExistsError)) throw error;
    throw new ClusterOptionsError(
      `rateLimitStore: this process already has a limit with the name "${name}"; give this one another, such as { name: 'login' }`,
    );
  }
}

class ClusterCounters implements Store {
  readonly localKeys = false;
  /** express-rate-limit takes it to tell apart the counters of one client. */
  readonly prefix: string;
  readonly #cluster: Cluster;
  readonly #counters: OwnedValues<number>;
  #windowMs = 60_000;

  constructor(cluster: Cluster, name: string) {
    this.prefix = `${name}:`;
    this.#cluster = cluster;
    this.#counters = new OwnedValues<number>({
      cluster,
      topic: `@ml/rate-limit/${name}`,
      maxBytes: MAX_BYTES,
      sizeOf: (_hits, key) => COUNTER_BYTES + key.length,
      answer,
    });
  }

  init({ windowMs }: Options): void {
    this.#windowMs = windowMs;
  }

  async get(key: string): Promise<ClientRateLimitInfo | undefined> {
    const count = await this.#counters.ask<Count | undefined>(key, ['get']);
    return count && this.#info(count);
  }

  async increment(key: string): Promise<ClientRateLimitInfo> {
    return this.#info(await this.#counters.ask<Count>(key, ['increment', this.#windowMs]));
  }

  async decrement(key: string): Promise<void> {
    await this.#counters.ask(key, ['decrement']);
  }

  async resetKey(key: string): Promise<void> {
    await this.#counters.ask(key, ['reset']);
  }

  /** The owner says how long the window lasts, not when it ends: clocks of machines differ. */
  #info([totalHits, leftMs]: Count): ClientRateLimitInfo {
    return { totalHits, resetTime: new Date(this.#cluster.kv.runtime.clock.unixMs() + leftMs) };
  }
}

/** Does what a store asks for with the counter of a client that this process owns. */
function answer(
  counters: LRUCache<string, number>,
  key: string,
  request: unknown,
): Count | undefined {
  const [action, windowMs] = Array.isArray(request) ? request : [];
  const hits = counters.get(key);
  const count = (now: number): Count => {
    // The window begins with the first hit.
    counters.set(key, now, { ttl: Number(windowMs), noUpdateTTL: true });
    return [now, counters.getRemainingTTL(key)];
  };
  switch (action) {
    case 'increment':
      return count((hits ?? 0) + 1);
    case 'decrement':
      return hits === undefined ? undefined : count(Math.max(hits - 1, 0));
    case 'reset':
      counters.delete(key);
      return undefined;
    default:
      return hits === undefined ? undefined : [hits, counters.getRemainingTTL(key)];
  }
}
