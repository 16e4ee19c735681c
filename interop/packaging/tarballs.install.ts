import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, test } from 'vitest';

import { tarballOf } from '../../tools/packaging/tarballs.ts';
import { entryPointsOf, packagesOf } from '../../tools/packaging/workspace.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { PNPM, runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { tarball, userProject } from './user-project.ts';

const registry = (await runCommand(['npm', 'config', 'get', 'registry'], REPOSITORY_DIR)).trim();
const cluster = tarball('packages/cluster');

/** What an ES module bundle needs for CommonJS libraries. */
const DEFINE_REQUIRE = `const require = (await import('node:module')).createRequire(import.meta.url);`;

/** Yarn 4 does not read npm's configuration. */
const YARNRC = {
  npmRegistryServer: registry,
  npmScopes: { ml: { npmRegistryServer: 'http://127.0.0.1:9/' } },
  nodeLinker: 'node-modules',
  globalFolder: '.yarn/global',
  enableTelemetry: false,
};

test.each([
  ['npm', 'package-lock.json', ['npm', 'install']],
  ['pnpm', 'pnpm-lock.yaml', [...PNPM, 'add']],
  ['Yarn 4', 'yarn.lock', ['npx', '--yes', '--package=@yarnpkg/cli-dist@4.9.2', 'yarn', 'add']],
])('%s installs one tarball, without the server or the simulator', async (_, lockfile, add) => {
  const { folder, run } = userProject();
  writeFileSync(join(folder, '.yarnrc.yml'), JSON.stringify(YARNRC));
  await run(...add, cluster);
  expect(await run('node', 'main.mjs')).toBe('Hello Ada\n');
  expect(readFileSync(join(folder, lockfile), 'utf8')).not.toMatch(/fastify|ml-sim|ml-server/);
});

test('pnpm 12 installs the simulator as the install guide says', async () => {
  const { run } = userProject();
  await run('npx', '--yes', 'pnpm@12', 'add', '--allow-build=esbuild', tarball('apps/sim'));
  expect(await run('node_modules/.bin/ml-sim', 'list')).toContain('steady');
});

test('ml-server installs globally from its tarball', async () => {
  const { folder, run } = userProject();
  // A global install ignores the project's .npmrc.
  const noScope = ['--@ml:registry=http://127.0.0.1:9/', '--fetch-retry-mintimeout=100'];
  await run('npm', 'install', '--global', `--prefix=${folder}`, ...noScope, tarball('apps/server'));
  expect(await run('bin/ml-server', '-version')).toContain('revision');
  for (const file of [
    'prometheus/alerts.yaml',
    'prometheus/workers.yaml',
    'grafana/ml-workers.json',
  ])
    expect(existsSync(join(folder, 'lib/node_modules/@ml/server/dist', file)), file).toBe(true);
});

test('esbuild bundles one copy, in both module formats', async () => {
  const { folder, run } = userProject();
  await run('npm', 'install', cluster);
  for (const [format, file] of [
    ['esm', 'main.mjs'],
    ['cjs', 'main.cjs'],
  ] as const) {
    const outfile = join(scratchFolder(), file);
    await build({
      entryPoints: [join(folder, 'main.mjs')],
      outfile,
      format,
      bundle: true,
      platform: 'node',
    });
    expect(await run('node', outfile), format).toBe('Hello Ada\n');
  }
});

test('runPerKey() with options of type any compiles as either kind of tasks', async () => {
  const { run } = userProject();
  await run('npm', 'install', tarball('packages/ring'), '@types/node@26');
  const tsc = join(REPOSITORY_DIR, 'node_modules/typescript/bin/tsc');
  const flags = ['--strict', '--module', 'nodenext', '--types', 'node'];
  expect(await run('node', tsc, ...flags, 'task-options.mts')).toBe('');
});

test('Fastify and Hono need neither casts nor the packages of Express, which are used where installed', async () => {
  const { folder, run } = userProject();
  const libraries = [
    'fastify@5',
    '@fastify/cookie@11',
    '@fastify/session@11',
    'hono-rate-limiter@0.5',
  ];
  await run('npm', 'install', cluster, '@types/node@26', ...libraries);
  const tsc = join(REPOSITORY_DIR, 'node_modules/typescript/bin/tsc');
  const flags = [
    '--strict',
    '--exactOptionalPropertyTypes',
    '--module',
    'nodenext',
    '--types',
    'node',
  ];
  const compile = () => run('node', tsc, ...flags, 'fastify-session.mts');
  const bundled = async (file: string, extension: string) => {
    const outfile = join(scratchFolder(), `bundle.${extension}`);
    const format = extension === 'cjs' ? 'cjs' : 'esm';
    const banner = { js: format === 'esm' ? DEFINE_REQUIRE : '' };
    const entryPoints = [join(folder, file)];
    await build({ entryPoints, outfile, format, banner, bundle: true, platform: 'node' });
    return outfile;
  };
  await compile();
  for (const file of ['fastify-session.mjs', await bundled('fastify-session.mjs', 'mjs')])
    expect(await run('node', file)).toBe('ann\nnobody\n');

  await run('npm', 'install', 'express-session@1', '@types/express-session@1');
  await compile();
  for (const file of ['express-session.cjs', await bundled('express-session.cjs', 'cjs')])
    expect(await run('node', file)).toBe('true\n');
});

test('Jest loads every subpath with its default setup', async () => {
  const { folder, run } = userProject();
  const tarballs = packagesOf(REPOSITORY_DIR).map(({ manifest }) => tarballOf(manifest));
  const peers = packagesOf(REPOSITORY_DIR)
    .flatMap(({ manifest }) => Object.entries(manifest.peerDependencies ?? {}))
    .flatMap(([name, range]) =>
      name.startsWith('@ml/') ? [] : [range === 'catalog:' ? name : `${name}@${range}`],
    );
  await run('npm', 'install', 'jest@30.2.0', ...tarballs, ...peers);
  const specifiers = [...entryPointsOf(REPOSITORY_DIR, 'default').keys()];
  writeFileSync(join(folder, 'specifiers.json'), JSON.stringify(specifiers));
  const { numPassedTests } = JSON.parse(await run('node_modules/.bin/jest', '--json'));
  expect(numPassedTests).toBeGreaterThan(specifiers.length);
});
