// All that we use of Next.js's internals. `interop/frameworks/nextjs.interop.ts` runs it on the oldest and the newest version.
import process from 'node:process';
import { ClusterOptionsError } from '../../errors.ts';

/** Where a hosting platform gives Next.js a cache class. Unlike `cacheHandler`, it is not bundled into edge routes. */
const PLATFORM_HANDLERS = Symbol.for('@next/cache-handlers');
const CACHE_FOLDER = '/next/dist/server/lib/incremental-cache/';
const INSTRUMENTATION = '/server/instrumentation.js';

export interface CacheEntry {
  /** Unix milliseconds. -1 marks the entry as expired. */
  readonly lastModified: number;
  /** Null for a page that was not found. */
  readonly value: object | null;
}

export interface EntryContext {
  /** Of a read: `PAGES`, `APP_PAGE`, `APP_ROUTE` or `FETCH`. */
  readonly kind?: string;
  readonly isFallback?: boolean;
  /** Of a write: when the page becomes stale and expires. */
  readonly cacheControl?: unknown;
}

export interface Durations {
  /** For how many seconds entries are still served stale. */
  readonly expire?: number | undefined;
}

/** Next.js's own cache of pages and data. One instance serves one request. */
interface FileCache {
  get(key: string, context: EntryContext): Promise<CacheEntry | null>;
  set(key: string, value: object | null, context: EntryContext): Promise<void>;
  /** Without `durations`, the entries expire at once. */
  revalidateTag(tags: string | string[], durations?: Durations): Promise<void>;
}

export interface FileCacheContext {
  readonly _requestHeaders?: Readonly<Record<string, unknown>>;
}

type FileCacheClass = new (context: FileCacheContext) => FileCache;

export interface NextInternals {
  /** Tells the builds of a site apart. Empty under `next dev`. */
  readonly build: string;
  /** The date of the build's files. 0 under `next dev`. */
  readonly builtAtUnixMs: number;
  readonly FileCache: FileCacheClass;
  /** When each tag's entries become stale and expire, in Unix milliseconds. `'use cache'` reads it too. */
  readonly tagsManifest: Map<string, { readonly stale?: number; readonly expired?: number }>;
  /** Whether `res.revalidate()` made this request. */
  isOnDemand(context: FileCacheContext): boolean;
  /** Whether such a request has the option `unstable_onlyGenerated`. */
  isOnlyGenerated(context: FileCacheContext): boolean;
  /**
   * Sets when a page becomes stale. Next.js 16.0 stores that apart from the entry, and would otherwise render the page
   * again after a second.
   */
  setCacheControl(key: string, cacheControl: unknown): void;
  /** Whether `getStaticProps` found nothing for this page during the build. */
  wasNotFound(path: string): boolean;
  install(cache: FileCacheClass): void;
}

interface Preview {
  readonly previewModeId?: string;
}

const globals = globalThis as {
  [PLATFORM_HANDLERS]?: { readonly FetchCache?: unknown };
  __incrementalCache?: {
    readonly cacheControls?: { set(key: string, cacheControl: unknown): void };
    readonly previewProps?: Preview;
    readonly prerenderManifest?: { readonly preview?: Preview; readonly notFoundRoutes?: string[] };
  };
};

/** The modules of the Next.js server that runs in this process. @throws {ClusterOptionsError} */
export function nextInternals(where: string): NextInternals {
  // An import could be bundled, or find a second copy of Next.js, whose tags no request reads.
  const { cache } = process.getBuiltinModule('node:module').createRequire(process.execPath);
  const pathOf = (end: string): string =>
    Object.keys(cache).find((path) => path.replaceAll('\\', '/').endsWith(end)) ?? '';
  const FileCache = cache[pathOf(`${CACHE_FOLDER}file-system-cache.js`)]?.exports.default;
  const tags = cache[pathOf(`${CACHE_FOLDER}tags-manifest.external.js`)]?.exports;
  if (!(FileCache && tags?.tagsManifest && tags.areTagsExpired)) {
    throw new ClusterOptionsError(
      `${where}: no server of Next.js 16 runs in this process; call it from register() in instrumentation.js`,
    );
  }
  const distDir = pathOf(INSTRUMENTATION).slice(0, -INSTRUMENTATION.length) || '.next';
  const { config } = JSON.parse(fileAt(`${distDir}/required-server-files.json`)?.text ?? '{}');
  if (config?.cacheHandler) {
    throw new ClusterOptionsError(
      `${where}: this build has a cacheHandler, which would get the revalidations instead; remove it from next.config.js and build again`,
    );
  }
  const buildId = fileAt(`${distDir}/BUILD_ID`);
  return {
    // With a `deploymentId`, all builds have the same BUILD_ID.
    build: (buildId?.text ?? '') + (config?.deploymentId ?? ''),
    builtAtUnixMs: buildId?.mtimeMs ?? 0,
    FileCache,
    tagsManifest: tags.tagsManifest,
    isOnDemand({ _requestHeaders: headers }) {
      // Any client can send the header, so it counts only with the build's secret.
      const { previewProps, prerenderManifest } = globals.__incrementalCache ?? {};
      const secret = (previewProps ?? prerenderManifest?.preview)?.previewModeId;
      return secret !== undefined && headers?.['x-prerender-revalidate'] === secret;
    },
    isOnlyGenerated: ({ _requestHeaders: headers }) =>
      headers?.['x-prerender-revalidate-if-generated'] !== undefined,
    setCacheControl(key, cacheControl) {
      globals.__incrementalCache?.cacheControls?.set(key === '/index' ? '/' : key, cacheControl);
    },
    wasNotFound(path) {
      const paths = globals.__incrementalCache?.prerenderManifest?.notFoundRoutes ?? [];
      return paths.includes(path === '/index' ? '/' : path);
    },
    install(FetchCache) {
      if (globals[PLATFORM_HANDLERS]?.FetchCache !== undefined) {
        throw new ClusterOptionsError(
          `${where}: an earlier call or the hosting platform already handles the cache of Next.js; call it once in each process`,
        );
      }
      globals[PLATFORM_HANDLERS] = { ...globals[PLATFORM_HANDLERS], FetchCache };
    },
  };
}

function fileAt(path: string): { readonly text: string; readonly mtimeMs: number } | undefined {
  // Turbopack follows an imported `fs`, and would copy the whole project into the standalone output.
  const fs = process.getBuiltinModule('node:fs');
  const stats = fs.statSync(path, { throwIfNoEntry: false });
  return stats && { text: fs.readFileSync(path, 'utf8'), mtimeMs: stats.mtimeMs };
}
