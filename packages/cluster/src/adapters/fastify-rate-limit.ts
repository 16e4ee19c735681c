import type { Cluster } from '../api.ts';
import { wireKey } from '../sharded/client.ts';
import type { Count } from '../sharded/core/operation.ts';
import { openCounters, type RateLimitStoreOptions, ttlOf } from './counters.ts';

type Callback = (error: Error | null, result?: { current: number; ttl: number }) => void;

/** A store, as `@fastify/rate-limit` calls it. */
interface Store {
  incr(key: string, callback: Callback, windowMs: number, max: number): void;
  read(key: string, callback: Callback): void;
  decr(key: string, callback: Callback): void;
  child(settings: object): Store;
}

/** What the plugin passes for each limit. Its types omit these. */
interface Settings {
  readonly continueExceeding?: boolean;
  readonly exponentialBackoff?: boolean;
  readonly max?: unknown;
  readonly timeWindow?: unknown;
  /** Absent for the global limit, and empty for those of `rateLimit()` and `createRateLimit()`. */
  readonly routeInfo?: { readonly method?: string | readonly string[]; readonly url?: string };
}

/**
 * A store for `@fastify/rate-limit` 10 and 11 that counts over all processes. Call it right after `joinCluster`:
 *
 * ```js
 * await app.register(rateLimit, { max: 100, store: fastifyRateLimitStore(cluster) });
 * ```
 *
 * A crash loses at most the last 100 ms of hits. If no owner of a key answers, the request fails, or passes with `skipOnError`.
 * @throws {ClusterOptionsError}
 */
export function fastifyRateLimitStore(
  cluster: Cluster,
  options: RateLimitStoreOptions = {},
): new (
  settings: object,
) => Store {
  const counters = openCounters('fastifyRateLimitStore', 'fastify-rate-limit', cluster, options);

  return class LimitStore implements Store {
    readonly #settings: Settings;
    readonly #scope: string;

    constructor(settings: Settings) {
      this.#settings = settings;
      this.#scope = scopeOf(settings);
    }

    incr(key: string, callback: Callback, windowMs: number, max: number): void {
      answer(this.#hit(this.#idOf(key), ttlOf(windowMs), max), callback);
    }

    read(key: string, callback: Callback): void {
      answer(counters.count(this.#idOf(key)), callback);
    }

    decr(key: string, callback: Callback): void {
      const id = this.#idOf(key);
      const count = counters.decrement(id).then(() => counters.count(id));
      answer(count, callback);
    }

    child(settings: Settings): Store {
      return new LimitStore(settings);
    }

    async #hit(id: string, windowMs: number, max: number): Promise<Count> {
      const { continueExceeding, exponentialBackoff } = this.#settings;
      const [hits, leftMs] = await counters.increment(id, 1, windowMs);
      if (hits <= max || !(continueExceeding || exponentialBackoff)) return [hits, leftMs];
      const ttlMs = continueExceeding ? windowMs : ttlOf(windowMs * 2 ** (hits - max - 1));
      // This can overwrite concurrent hits, but only those that were refused too.
      await counters.set(id, hits, ttlMs);
      return [hits, ttlMs];
    }

    #idOf(key: string): string {
      return wireKey(`${this.#scope} ${key}`);
    }
  };
}

/** Names a limit alike in all processes: by its route, or else by its numbers. */
function scopeOf({ routeInfo, max, timeWindow }: Settings): string {
  if (routeInfo === undefined) return 'global';
  if (routeInfo.url !== undefined) return `${routeInfo.method} ${routeInfo.url}`;
  return [max, timeWindow].map((each) => (typeof each === 'number' ? each : '*')).join('/');
}

function answer(count: Promise<Count | undefined>, callback: Callback): void {
  count.then(([current, ttl] = [0, 0]) => callback(null, { current, ttl }), callback);
}
