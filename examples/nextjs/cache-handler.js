import { deserialize, serialize } from 'node:v8';

const ENTRY_TTL_MS = 24 * 3_600_000;
/** A revalidation must outlive the entries that it hides. */
const TAG_TTL_MS = 2 * ENTRY_TTL_MS;

/** Next.js's cache of pages and data, shared by all replicas. Next.js makes one instance per request. */
export default class CacheHandler {
  /** From server.js. `next build` has no cluster, and caches nothing. */
  #cache = globalThis.shop?.cache;
  /** An entry is as old as the read that led to it, so that a revalidation during a slow load counts. */
  #readAt = new Map();

  async get(key, { tags = [], softTags = [] }) {
    if (!this.#cache) return null;
    const { entries, revalidated, buildId } = this.#cache;
    this.#readAt.set(key, Date.now());
    const bytes = await entries.get(`${buildId} ${key}`).catch(console.error);
    if (!bytes) return null;
    const entry = deserialize(bytes);
    const pageTags = entry.value?.headers?.['x-next-cache-tags']?.split(',') ?? [];
    for (const tag of [...tags, ...softTags, ...pageTags]) {
      if ((await revalidated.get(tag)) >= entry.lastModified) return null;
    }
    return entry;
  }

  async set(key, value, { cacheControl }) {
    if (!this.#cache) return;
    const { entries, buildId } = this.#cache;
    const lastModified = this.#readAt.get(key) ?? Date.now();
    // A page holds `Map`s, which a sharded map would empty.
    const bytes = serialize({ value, lastModified, cacheControl });
    // With the build id, because the pages of another build refer to other scripts.
    await entries.set(`${buildId} ${key}`, bytes, { ttlMs: ENTRY_TTL_MS });
  }

  async revalidateTag(tags) {
    const options = { ttlMs: TAG_TTL_MS, waitForReplicas: true };
    await Promise.all(
      [tags].flat().map((tag) => this.#cache?.revalidated.set(tag, Date.now(), options)),
    );
  }

  resetRequestCache() {}
}
