import type { FastifyRateLimitStore, FastifyRateLimitStoreCtor } from '@fastify/rate-limit';
import type { Cluster } from '@ml/cluster';

/** A store for `@fastify/rate-limit` that counts in fixed windows over all replicas. */
export function limitStore(cluster: Cluster): FastifyRateLimitStoreCtor {
  const hits = cluster.shardedMap<number>('hits', { evict: true });

  return class Store implements FastifyRateLimitStore {
    #route = '';

    incr(...[key, done, ttlMs]: Parameters<FastifyRateLimitStore['incr']>): void {
      hits
        .increment(`${this.#route} ${key}`, { ttlMs })
        .then((count) => done(null, { current: count.value, ttl: count.ttlMs }), done);
    }

    /** A route with a limit of its own gets counters of its own. The plugin's types omit `routeInfo`. */
    child(options: object): Store {
      const { routeInfo } = options as { routeInfo: { method?: string; url?: string } };
      const child = new Store();
      child.#route = `${routeInfo.method} ${routeInfo.url}`;
      return child;
    }
  };
}
