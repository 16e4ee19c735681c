import { defaultExclude, defineConfig } from 'vitest/config';

import { UNIT } from './tools/vitest.package.ts';

const conditions = ['@ml/source'];
/** For tests with real processes. The limits only catch a hang: a test waits for an outcome, and is never retried. */
const REAL = { testTimeout: 180_000, hookTimeout: 300_000, expect: { poll: { timeout: 60_000 } } };
/** For those that also build or install. */
const SLOW = { ...REAL, testTimeout: 600_000, hookTimeout: 600_000 };
const INTEROP = { ...REAL, globalSetup: 'interop/harness/global-setup.ts' };
const BROWSER = 'interop/browser/*.interop.ts';

const project = (name: string, include: string[], more: object = {}) => ({
  extends: true as const,
  test: { name, include, ...more },
});

export default defineConfig({
  // Workspace imports resolve to src, so tests need no build.
  ssr: { resolve: { conditions } },
  test: {
    // CI takes silence for a hang, so it gets a line for each test. Elsewhere only failures are printed.
    reporters: [
      process.env['CI'] ? 'verbose' : ['minimal', { summary: true }],
      './tools/plain-summary-reporter.ts',
    ],
    // CI starts a process for each test file, which would otherwise compile the same sources again.
    fsModuleCache: Boolean(process.env['CI']),
    coverage: { include: ['{packages,apps}/*/src/**/*.ts'], reporter: ['json-summary', 'html'] },
    projects: [
      // With the files named *.slow.test.ts, which `npm test` leaves out.
      project(
        'unit',
        [
          '{packages,apps}/*/test/**/*.test.ts',
          'interop/**/test/*.test.ts',
          'interop/simulated/**/*.test.ts',
          'tools/test/**/*.test.ts',
        ],
        UNIT,
      ),
      // Whole clusters over minutes or hours of virtual time: too long for `npm test`.
      project(
        'simulation',
        [
          '{packages,apps,examples}/*/test/**/*.simulation.ts',
          'interop/simulated/**/*.simulation.ts',
        ],
        {
          ...UNIT,
          testTimeout: Math.max(UNIT.testTimeout, 600_000),
        },
      ),
      project('examples', ['examples/*/test/**/*.test.ts'], REAL),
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
    ],
  },
});
