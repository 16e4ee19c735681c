import { defaultExclude, defineConfig } from 'vitest/config';

const conditions = ['@ml/source'];
/**
 * For tests with real processes. They cannot be seeded: gossip picks its peers at random, and the machine can stall. So a
 * failed one gets a second try, and the summary names it as flaky.
 */
const REAL = { testTimeout: 60_000, hookTimeout: 180_000, retry: 1 };
/** For those that also build or install. */
const SLOW = { ...REAL, testTimeout: 900_000, hookTimeout: 900_000 };
const INTEROP = { ...REAL, globalSetup: 'interop/harness/global-setup.ts' };
const BROWSER = 'interop/browser/*.interop.ts';

const project = (name: string, include: string[], more: object = {}) => ({
  extends: true as const,
  test: { name, include, benchmark: { include: [] }, ...more },
});

export default defineConfig({
  // Workspace imports resolve to src, so tests need no build.
  ssr: { resolve: { conditions } },
  test: {
    reporters: ['default', './tools/plain-summary-reporter.ts'],
    projects: [
      // The limits catch what hangs, on a machine that does other things too; no test measures time.
      project(
        'unit',
        [
          '{packages,apps}/*/test/**/*.test.ts',
          'interop/**/test/*.test.ts',
          'tools/test/**/*.test.ts',
        ],
        {
          testTimeout: 30_000,
          // Test files share one module cache, as no test changes global state. That halves the time of `npm test`.
          isolate: false,
        },
      ),
      // Whole clusters over minutes or hours of virtual time: too long for `npm test`.
      project('simulation', ['{packages,apps}/*/test/**/*.simulation.ts'], {
        // CI runs them at the lowest priority, where the wall-clock time of a test depends on the other steps. So only
        // the time that all of CI may take counts as a hang.
        testTimeout: 3_000_000,
        isolate: false,
      }),
      project('examples', ['examples/*/test/**/*.test.ts'], { testTimeout: 30_000 }),
      project('interop', ['interop/**/*.interop.ts'], {
        ...INTEROP,
        exclude: [...defaultExclude, BROWSER],
      }),
      // Apart from the others, which add and remove network interfaces: Chromium aborts its requests when that happens.
      project('browser', [BROWSER], { ...INTEROP, sequence: { groupOrder: 1 } }),
      // The working tree against each released commit.
      project('releases', ['interop/releases/*.release.ts'], SLOW),
      // Each way of installing and loading the packages, in empty projects.
      project('install', ['interop/packaging/*.install.ts'], SLOW),
      {
        extends: true,
        test: {
          name: 'bench',
          include: [],
          benchmark: { include: ['packages/*/bench/**/*.bench.ts'] },
        },
      },
    ],
  },
});
