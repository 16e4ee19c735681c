/** better-auth's `secondaryStorage`: sessions, one-time tokens and rate limits. Its TTLs are in seconds. */
export function clusterStorage(cluster) {
  const map = cluster.shardedMap('better-auth');
  const expiry = (seconds) => (seconds ? { ttlMs: seconds * 1000 } : {});
  return {
    get: async (key) => (await map.get(key)) ?? null,
    set: async (key, value, ttl) => void (await map.set(key, value, expiry(ttl))),
    delete: async (key) => void (await map.delete(key)),
    getAndDelete: async (key) => (await map.take(key)) ?? null,
    increment: async (key, ttl) => (await map.increment(key, expiry(ttl))).value,
  };
}
