import type {
  CacheEntry,
  Durations,
  EntryContext,
  FileCacheContext,
  NextInternals,
} from './node-internals.ts';
import type { Page } from './node-pages.ts';

/** Makes Next.js render a page, and take it for one that it has generated before. */
const EXPIRED: CacheEntry = { value: null, lastModified: -1 };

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

/** The other replicas, as the cache sees them. */
export interface Replicas {
  publish(tags: readonly string[], durations?: Durations): Promise<void>;
  /** Publishes a tag with its page. Calls `store` in the same turn, so that no other revalidation comes in between. */
  publishPage(tag: string, page: Page, store: () => Promise<void>): Promise<void>;
  /** The page of a tag's last revalidation, if this build has rendered it. */
  pageOf(tag: string): Promise<(Page & { readonly atUnixMs: number }) | undefined>;
  isCachedByPeer(key: string): Promise<boolean>;
}

interface Read {
  readonly entry: CacheEntry | null;
  readonly isPagesRouter: boolean;
  readonly replacedAt: number | undefined;
}

type PublishingCache = NextInternals['FileCache'] & {
  /** Whether this replica has rendered a page of the Pages Router. */
  isCached(key: string): Promise<boolean>;
};

/** Next.js's own cache, which also publishes each revalidation, and adopts the pages that others have rendered on demand. */
export function publishingCache(next: NextInternals, replicas: Replicas): PublishingCache {
  /** When each adopted page was rendered. Its `revalidate` counts from then. */
  const renderedAt = new WeakMap<object, number>();
  /**
   * The keys for which `res.revalidate()` awaits a render. If a visitor's render is under way, Next.js waits for that
   * instead of starting another.
   */
  const demanded = new Set<string>();
  const replacedAt = (key: string): number | undefined =>
    next.tagsManifest.get(tagOfEntry(key))?.expired;
  let lastContext: FileCacheContext | undefined;

  return class extends next.FileCache {
    readonly #context: FileCacheContext;
    readonly #reads = new Map<string, Read>();

    constructor(context: FileCacheContext) {
      super(context);
      this.#context = context;
      lastContext = context;
    }

    static async isCached(key: string): Promise<boolean> {
      const cache = lastContext && new next.FileCache(lastContext);
      return Boolean(await cache?.get(key, { kind: 'PAGES', isFallback: false }));
    }

    override async get(key: string, context: EntryContext): Promise<CacheEntry | null> {
      const isPagesRouter = context.kind === 'PAGES';
      const own = await super.get(key, context);
      const isReplaced = (replacedAt(key) ?? -1) >= (own?.lastModified ?? 0);
      let entry = isReplaced ? await this.#replacement(key, context) : own;
      if (context.kind !== 'FETCH' && next.isOnDemand(this.#context)) {
        if (!entry && isPagesRouter && (await this.#isGenerated(key, own))) entry = EXPIRED;
        if (entry || !next.isOnlyGenerated(this.#context)) demanded.add(key);
        // Next.js will render nothing, but a replica that could not tell us may have the page.
        else await replicas.publish([tagOfEntry(key)]);
      }
      this.#reads.set(key, { entry, isPagesRouter, replacedAt: replacedAt(key) });
      const lastModified = entry?.value && renderedAt.get(entry.value);
      return entry && lastModified ? { ...entry, lastModified } : entry;
    }

    override async set(key: string, value: object | null, context: EntryContext): Promise<void> {
      const read = this.#reads.get(key);
      const store = (): Promise<void> => super.set(key, value, context);
      const isDemanded = demanded.delete(key) || next.isOnDemand(this.#context);
      // When a render fails, Next.js stores the old page again, and dates its retry from now.
      const hasFailed = value !== null && value === read?.entry?.value;
      if (hasFailed) renderedAt.delete(value);
      if (hasFailed || !isDemanded) {
        // A render that began before a revalidation would pass for newer than it.
        if (read === undefined || read.replacedAt === replacedAt(key)) await store();
      } else if (value === null && read?.entry === EXPIRED) {
        // Either the page is gone or its render has failed. A 404 must not replace the good page of another replica.
        await replicas.publish([tagOfEntry(key)]);
      } else if (read?.isPagesRouter) {
        await replicas.publishPage(
          tagOfEntry(key),
          { value, cacheControl: context.cacheControl },
          store,
        );
      } else {
        await store();
        await replicas.publish([tagOfEntry(key), ...pathTagsOf(value)]);
      }
    }

    override async revalidateTag(tags: string | string[], durations?: Durations): Promise<void> {
      await Promise.all([
        super.revalidateTag(tags, durations),
        replicas.publish([tags].flat(), durations),
      ]);
    }

    /**
     * The entry that replaces a revalidated one. Only pages of the Pages Router are taken from other replicas, because
     * a page of the App Router has tags, which may have been revalidated since.
     */
    async #replacement(key: string, context: EntryContext): Promise<CacheEntry | null> {
      const page = context.kind === 'PAGES' && (await replicas.pageOf(tagOfEntry(key)));
      // After a plain miss, Next.js would store the build's 404 again.
      if (!page) return next.wasNotFound(pathOf(key)) ? EXPIRED : null;
      const { value, cacheControl, atUnixMs } = page;
      if (value) renderedAt.set(value, atUnixMs);
      next.setCacheControl(key, cacheControl);
      // On a read-only file system this fails after it has stored the page in memory.
      await Promise.allSettled([super.set(key, value, { ...context, cacheControl })]);
      return { value, lastModified: atUnixMs };
    }

    async #isGenerated(key: string, own: CacheEntry | null): Promise<boolean> {
      if (next.wasNotFound(pathOf(key))) return true;
      return (
        next.isOnlyGenerated(this.#context) &&
        (own !== null || (await replicas.isCachedByPeer(key)))
      );
    }
  };
}
