import type { Cluster } from '@ml/cluster';
import type { ThrottlerStorage } from '@nestjs/throttler';

/** A storage for `@nestjs/throttler` that counts over all replicas. A block ends with its fixed window. */
export function throttlerStorage(cluster: Cluster): ThrottlerStorage {
  const hits = cluster.shardedMap<number>('hits', { evict: true });
  return {
    async increment(key, ttlMs, limit, _blockDuration, name) {
      const count = await hits.increment(`${name} ${key}`, { ttlMs });
      // The throttler passes milliseconds, and expects seconds.
      const seconds = Math.ceil(count.ttlMs / 1000);
      return {
        totalHits: count.value,
        timeToExpire: seconds,
        isBlocked: count.value > limit,
        timeToBlockExpire: seconds,
      };
    },
  };
}
