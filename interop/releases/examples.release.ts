import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, test } from 'vitest';

import { packagesOf, readManifest } from '../../tools/packaging/workspace.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { builtRelease, RELEASES } from '../harness/releases.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';

/** Node loads the linked builds, as it would load installed packages. */
const VITEST_CONFIG = `export default {
  test: { testTimeout: 180_000, maxWorkers: 1, server: { deps: { external: [/[/]dist[/]/] } } },
};`;

/** Copies the examples of a release, with its third-party dependencies and today's `@ml/*`. */
function upgradedExamples(release: string) {
  const project = scratchFolder();
  // The tests of some examples compare them with the manual.
  const manual = ['docs', 'README.md', 'packages/ring/README.md'].filter((path) =>
    existsSync(join(release, path)),
  );
  for (const path of ['examples', 'tsconfig.base.json', ...manual]) {
    const filter = (file: string) => basename(file) !== 'node_modules';
    cpSync(join(release, path), join(project, path), { recursive: true, filter });
  }
  const links = new Map<string, string>();
  for (const entry of readdirSync(join(release, 'examples'), { withFileTypes: true })) {
    if (!entry.isDirectory()) continue;
    const example = join(release, 'examples', entry.name);
    const { dependencies, devDependencies } = readManifest(example);
    for (const name of Object.keys({ ...dependencies, ...devDependencies })) {
      if (!name.startsWith('@ml/')) links.set(name, join(example, 'node_modules', name));
    }
  }
  for (const { folder, manifest } of packagesOf(REPOSITORY_DIR)) links.set(manifest.name, folder);
  for (const [name, target] of links) {
    const link = join(project, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(target, link);
  }
  return project;
}

/** Gives released tests the waits that today's have. Their assertions stay. */
function patchWaits(project: string) {
  const patch = (path: string, edit: (released: string, current: string) => string) => {
    if (!existsSync(join(project, path))) return;
    const [released, current] = [project, REPOSITORY_DIR].map((root) =>
      readFileSync(join(root, path), 'utf8'),
    );
    writeFileSync(join(project, path), edit(released, current));
  };
  // It did not wait for its ring to converge.
  patch('examples/sharded-counter/test/main.test.ts', (released, current) =>
    released.concat(current.match(/^beforeAll.*?^}.*?$/gms)[1]),
  );
  // It could kill a process before the others had joined, or during the runs that catch up after the start.
  patch('examples/once-a-night/test/once-a-night.test.ts', (released) =>
    released
      .replace(
        /expect\((\w+\('finished'\))\.length\)\.toBeGreaterThan\((2|alone \+ 3)\), \w+\)/,
        'expect(Date.parse($1.at(-1))).toBeGreaterThan(joinedAt + 4000), 30_000)',
      )
      .replace(/await Promise.all\(\[start.*/, '$& const joinedAt = Date.now();'),
  );
  // A lagging server could close an idle connection just as a request reused it.
  patch('examples/cache/test/cache.test.ts', (released) =>
    released.replace(/fetch\((`.*`)\)/, "fetch($1, { headers: { connection: 'close' } })"),
  );
  // Their limits only catch a hang, and were too short for a busy machine.
  for (const name of ['cache', 'chat', 'once-a-night']) {
    patch(`examples/${name}/test/${name}.test.ts`, (released) =>
      released.replace(/, (\d\d_000\);)$/gm, ', 3 * $1'),
    );
  }
}

/** The examples with tests that no later release has unchanged. */
async function ownTestsOf(commit: string, project: string) {
  const trees = (one: string) =>
    runCommand(['git', 'ls-tree', '-d', one, 'examples/'], REPOSITORY_DIR);
  const [own, ...later] = await Promise.all(RELEASES.slice(RELEASES.indexOf(commit)).map(trees));
  return own
    .split('\n')
    .filter((line) => line !== '' && !later.some((lines) => lines.includes(line)))
    .map((line) => `${line.split('\t')[1]}/test/`)
    .filter((folder) => existsSync(join(project, folder)));
}

test.each(RELEASES)('the examples of %s type-check and pass their tests', async (commit) => {
  const project = upgradedExamples(await builtRelease(commit));
  patchWaits(project);
  // NestJS needs other compiler options for its decorators.
  const apart = ['examples/nestjs'].filter((folder) => existsSync(join(project, folder)));
  const tsconfig = {
    extends: './tsconfig.base.json',
    compilerOptions: { noEmit: true, isolatedDeclarations: false, customConditions: [] },
    include: ['examples/*/src'],
    exclude: apart,
  };
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify(tsconfig));
  writeFileSync(join(project, 'vitest.config.mjs'), VITEST_CONFIG);
  for (const folder of ['.', ...apart]) {
    const tsc = [process.execPath, 'node_modules/typescript/bin/tsc', '--noEmit', '-p', folder];
    await runCommand(tsc, project);
  }
  const tests = await ownTestsOf(commit, project);
  if (tests.length === 0) return;
  const report = await runCommand(
    [process.execPath, 'node_modules/vitest/vitest.mjs', 'run', ...tests],
    project,
    { NO_COLOR: '1' },
  );
  expect(report).toMatch(/Tests +(\d+) passed \(\1\)/);
});
