import { join } from 'node:path';

/** How unit tests run, here and in the root's configuration. */
export const UNIT = {
  // The limit catches what hangs, on a machine that does other things too; no test measures time.
  testTimeout: 30_000,
  // Test files share one module cache, as no test changes global state. That halves their time.
  isolate: false,
  setupFiles: [join(import.meta.dirname, 'vitest.setup.ts')],
  // Virtual clusters allocate fast. A larger young generation saves most of the collections.
  execArgv: ['--max-semi-space-size=64', '--min-semi-space-size=64'],
};

// The quick unit tests of the package in the working directory.
export default {
  ssr: { resolve: { conditions: ['@ml/source'] } },
  test: {
    ...UNIT,
    include: ['test/**/*.test.ts'],
    exclude: ['**/node_modules/**', '**/*.slow.test.ts'],
    reporters: ['default', join(import.meta.dirname, 'plain-summary-reporter.ts')],
  },
};
