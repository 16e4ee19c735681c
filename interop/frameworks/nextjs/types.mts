import { CacheHandler } from '@ml/cluster/next';
import type * as newest from 'next-newest/dist/server/lib/incremental-cache/index.js';
import type * as oldest from 'next-oldest/dist/server/lib/incremental-cache/index.js';

export const forOldest: typeof oldest.CacheHandler = CacheHandler;
export const forNewest: typeof newest.CacheHandler = CacheHandler;
