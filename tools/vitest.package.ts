import { join } from 'node:path';

/** Only catches a hang: no unit test measures time. CI runs the slow ones at a low priority. */
const HANG_MS = process.env['CI'] ? 1_800_000 : 120_000;

/** How unit tests run, here and in the root's configuration. */
export const UNIT = {
  testTimeout: HANG_MS,
  hookTimeout: HANG_MS,
  expect: { poll: { timeout: 30_000 } },
  // Test files share one module cache, as no test changes global state. That halves their time.
  isolate: false,
  setupFiles: [join(import.meta.dirname, 'vitest.setup.ts')],
  // Virtual clusters allocate fast. A larger young generation saves most of the collections.
  // Each core has a worker, so the collector's own threads would only add work.
  execArgv: ['--max-semi-space-size=64', '--min-semi-space-size=64', '--single-threaded-gc'],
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
