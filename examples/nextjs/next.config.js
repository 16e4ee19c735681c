import { join } from 'node:path';

export default {
  cacheHandler: join(import.meta.dirname, 'cache-handler.js'),
  // No second cache in each process, which other replicas could not invalidate.
  cacheMaxMemorySize: 0,
  // Only because `@ml/cluster` is linked from the project around this folder.
  turbopack: { root: join(import.meta.dirname, '../..') },
};
