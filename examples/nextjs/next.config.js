import { join } from 'node:path';

export default {
  // Only because `@ml/cluster` is linked from the project around this folder.
  turbopack: { root: join(import.meta.dirname, '../..') },
};
