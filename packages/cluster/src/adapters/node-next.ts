import process from 'node:process';
import { deserialize, serialize } from 'node:v8';
import { LimitedLog, optionRules, type Runtime } from '@ml/runtime';
import type { Cluster } from '../api.ts';
import { checkCluster, checkRules, TTL_RULE } from '../arguments.ts';
import { ClusterOptionsError } from '../errors.ts';
import type { ClusterMap } from '../maps/cluster-map.ts';
import type { ShardedMap } from '../sharded/types.ts';
import { nextInternals } from './next/node-internals.ts';
import { Revalidations, SHARE_CACHE_TAGS } from './next/revalidations.ts';

const REVALIDATION_TTL_MS = 90 * 24 * 3_600_000;

/** Options of {@link shareRevalidations}. */
export interface ShareRevalidationsOptions {
  /**
   * How long a revalidation is kept for replicas that start later, in milliseconds. They start with the pages of the build,
   * so keep it above the age that a build can reach. Default 90 days.
   */
  readonly ttlMs?: number | undefined;
}

/**
 * Makes `revalidateTag`, `updateTag`, `revalidatePath` and `res.revalidate` of Next.js 16 take effect in all replicas. The
 * entries stay in each replica's own cache. Await it in `register()` of `instrumentation.js`, and set no `cacheHandler`.
 * @throws {ClusterOptionsError} outside a Next.js server, with a `cacheHandler`, or at a second call
 * @throws {NotReadyInTimeError} when the earlier revalidations cannot be loaded
 */
export async function shareRevalidations(
  cluster: Cluster,
  options: ShareRevalidationsOptions = {},
): Promise<void> {
  const where = 'shareRevalidations';
  checkCluster(where, cluster);
  checkRules(where, options, { ttlMs: TTL_RULE });
  const { ttlMs = REVALIDATION_TTL_MS } = options;
  const revalidations = new Revalidations(cluster, nextInternals(where), ttlMs);
  await cluster.ready();
  await revalidations.start();
}

const ENTRY_TTL_MS = 24 * 3_600_000;
/** A revalidation must outlive the entries that it hides. */
const TAG_TTL_MS = 2 * ENTRY_TTL_MS;
const LOG_INTERVAL_MS = 60_000;
/** Next.js loads the handler by its path and can load a copy of this file, so the two meet on the global object. */
const SHARED = Symbol.for('@ml/cluster/next');
const registry = globalThis as { [SHARED]?: Shared };

interface Shared {
  readonly runtime: Runtime;
  readonly log: LimitedLog;
  readonly buildId: string;
  readonly entries: ShardedMap<Uint8Array>;
  /** When each tag was last revalidated, in Unix milliseconds. */
  readonly revalidatedAt: ClusterMap<number>;
}

// biome-ignore lint/suspicious/noExplicitAny: Next.js gets back what it has stored, and its types differ between versions
type Stored = any;

interface Entry {
  readonly value: Stored;
  readonly lastModified: number;
  readonly cacheControl?: Stored;
}

/** Options of {@link shareCache}. */
export interface ShareCacheOptions {
  /** The contents of `.next/BUILD_ID`. Each build has its own entries, since its pages refer to its scripts. */
  readonly buildId: string;
  /** Memory for the entries that this process holds. Beyond it, the least recently used are evicted. Default 256 MiB. */
  readonly maxBytes?: number | undefined;
}

/**
 * Makes {@link CacheHandler} keep this process's Next.js cache in the cluster. Call it in a custom server, right after
 * `joinCluster`. @throws {ClusterOptionsError}
 * @deprecated Use {@link shareRevalidations}, which also works with middleware, prerendered pages and `next start`.
 */
export function shareCache(cluster: Cluster, options: ShareCacheOptions): void {
  checkCluster('shareCache', cluster);
  if (!Object(options).buildId)
    throw new ClusterOptionsError('shareCache: pass { buildId }, the contents of .next/BUILD_ID');
  checkRules('shareCache', options, {
    buildId: optionRules.string,
    maxBytes: optionRules.integer(1, Number.MAX_SAFE_INTEGER),
  });
  const { buildId, ...memory } = options;
  const { runtime } = cluster.kv;
  registry[SHARED] = {
    runtime,
    log: new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS }),
    buildId,
    entries: cluster.shardedMap('next:entries', { evict: true, backups: 0, ...memory }),
    revalidatedAt: cluster.map<number>(SHARE_CACHE_TAGS),
  };
}

/**
 * The `cacheHandler` of Next.js 16: rendered pages, and the data of `fetch` and `unstable_cache`, for up to a day.
 * `revalidateTag` expires them in all processes. Name this file in `next.config.js`:
 *
 * ```js
 * export { CacheHandler as default } from '@ml/cluster/next';
 * ```
 *
 * It caches nothing until {@link shareCache} is called. A failed read is logged, and counts as a miss.
 * @deprecated Use {@link shareRevalidations}, which needs no handler.
 */
export class CacheHandler {
  /** An entry is as old as the read that led to it, so that a revalidation during a slow load counts. One instance serves one request. */
  readonly #readAt = new Map<string, number>();

  async get(
    key: string,
    context: {
      readonly kind?: unknown;
      readonly tags?: readonly string[] | undefined;
      readonly softTags?: readonly string[] | undefined;
    } = {},
  ): Promise<Entry | null> {
    const cache = shared();
    if (cache === undefined) return null;
    this.#readAt.set(key, cache.runtime.clock.unixMs());
    try {
      return await read(cache, key, [...(context.tags ?? []), ...(context.softTags ?? [])]);
    } catch (err) {
      cache.log.warn({ err }, 'could not read the cache of Next.js');
      return null;
    }
  }

  async set(
    key: string,
    value: unknown,
    { cacheControl }: { readonly cacheControl?: unknown; readonly fetchCache?: unknown } = {},
  ): Promise<void> {
    const cache = shared();
    if (cache === undefined) return;
    const lastModified = this.#readAt.get(key) ?? cache.runtime.clock.unixMs();
    // A page holds `Map`s, which MessagePack would empty.
    const bytes = serialize({ value, lastModified, cacheControl } satisfies Entry);
    await cache.entries.set(keyOf(cache, key), bytes, { ttlMs: ENTRY_TTL_MS });
  }

  /** The entries expire at once, whatever the profile: a handler cannot mark one as stale. */
  async revalidateTag(tags: string | readonly string[]): Promise<void> {
    const cache = shared();
    if (cache === undefined) return;
    const now = cache.runtime.clock.unixMs();
    const options = { ttlMs: TAG_TTL_MS, waitForReplicas: true };
    await Promise.all([tags].flat().map((tag) => cache.revalidatedAt.set(tag, now, options)));
  }

  resetRequestCache(): void {}
}

/** With a `deploymentId`, all builds have the same BUILD_ID. Next.js sets the variable when it starts. */
function keyOf({ buildId }: Shared, key: string): string {
  return `${buildId}${process.env['NEXT_DEPLOYMENT_ID'] ?? ''} ${key}`;
}

async function read(cache: Shared, key: string, tags: readonly string[]): Promise<Entry | null> {
  const bytes = await cache.entries.get(keyOf(cache, key));
  if (bytes === undefined) return null;
  const entry: Entry = deserialize(bytes);
  const pageTags: string[] = Object(entry.value).headers?.['x-next-cache-tags']?.split(',') ?? [];
  for (const tag of [...tags, ...pageTags]) {
    const at = await cache.revalidatedAt.get(tag);
    if (at !== undefined && at >= entry.lastModified) return null;
  }
  return entry;
}

let hasWarned = false;

/** `next build` has no cluster, and needs none. */
function shared(): Shared | undefined {
  const cache = registry[SHARED];
  if (cache === undefined && !hasWarned && process.env['NEXT_PHASE'] !== 'phase-production-build') {
    hasWarned = true;
    process.emitWarning(
      'Next.js caches nothing: call shareCache() of @ml/cluster/next in a custom server',
    );
  }
  return cache;
}
