import { defaultExclude, defineConfig } from 'vitest/config';

import { UNIT } from './tools/vitest.package.ts';

const conditions = ['@ml/source'];
/**
 * For tests with real processes. They cannot be seeded: gossip picks its peers at random, and the machine can stall. So a
 * failed one gets a second try, and the summary names it as flaky.
 */
const REAL = { testTimeout: 60_000, hookTimeout: 180_000, retry: 1 };
/** For those that also build or install. */
const SLOW = { ...REAL, testTimeout: 600_000, hookTimeout: 600_000 };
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
    // CI takes silence for a hang, and the default reporter prints only when a file ends.
    reporters: [process.env['CI'] ? 'verbose' : 'default', './tools/plain-summary-reporter.ts'],
    projects: [
      // With the files named *.slow.test.ts, which `npm test` leaves out.
      project(
        'unit',
        [
          '{packages,apps}/*/test/**/*.test.ts',
          'interop/**/test/*.test.ts',
          'tools/test/**/*.test.ts',
        ],
        UNIT,
      ),
      // Whole clusters over minutes or hours of virtual time: too long for `npm test`.
      project('simulation', ['{packages,apps}/*/test/**/*.simulation.ts'], {
        ...UNIT,
        testTimeout: 600_000,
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
