import type { CacheEntry, Durations, FileCacheContext, NextInternals } from './node-internals.ts';

/** Later versions of Next.js put the route before the path. Replicas on different versions need the same name. */
const pathOf = (key: string): string => key.replace(/^\/route-cache\/.*?\/\$/, '');
/** `res.revalidate()` replaces an entry without naming a tag, so each entry gets one. */
const tagOfEntry = (key: string): string => `_ML_ENTRY_${pathOf(key)}`;

/**
 * The tag of an App Router page's path, which Next.js lists after those of its layouts and its route. For a page, though not
 * for a route handler, `res.revalidate()` bypasses `'use cache'`. Without this tag, the other replicas would render the page
 * again from their old results.
 */
function pathTagsOf(value: object | null): string[] {
  const { kind, headers } = Object(value);
  if (kind !== 'APP_PAGE') return [];
  const tags: string[] = headers?.['x-next-cache-tags']?.split(',') ?? [];
  return tags.filter((tag) => tag.startsWith('_N_T_')).slice(-1);
}

/** Next.js's own cache, which also publishes each revalidation. */
export function publishingCache(
  next: NextInternals,
  publish: (tags: readonly string[], durations?: Durations) => Promise<void>,
): NextInternals['FileCache'] {
  return class extends next.FileCache {
    readonly #context: FileCacheContext;
    /** The values that this request has read. When a render fails, Next.js stores the old page again. */
    readonly #read = new WeakSet<object>();

    constructor(context: FileCacheContext) {
      super(context);
      this.#context = context;
    }

    override async get(key: string, context: unknown): Promise<CacheEntry | null> {
      const entry = await super.get(key, context);
      if (entry?.value) this.#read.add(entry.value);
      const replacedAt = next.tagsManifest.get(tagOfEntry(key))?.expired;
      if (replacedAt === undefined || (entry && entry.lastModified >= replacedAt)) return entry;
      // After a plain miss, Next.js would store the build's 404 again.
      return next.wasNotFound(pathOf(key)) ? { value: null, lastModified: -1 } : null;
    }

    override async set(key: string, value: object | null, context: unknown): Promise<void> {
      await super.set(key, value, context);
      // After a failed render, the other replicas would trade a good page for an error.
      if (value && this.#read.has(value)) return;
      if (next.isOnDemand(this.#context)) await publish([tagOfEntry(key), ...pathTagsOf(value)]);
    }

    override async revalidateTag(tags: string | string[], durations?: Durations): Promise<void> {
      await Promise.all([super.revalidateTag(tags, durations), publish([tags].flat(), durations)]);
    }
  };
}
