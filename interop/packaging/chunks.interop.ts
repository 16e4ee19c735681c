// What bundling a package into chunks can break without an error.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';

import { Sources } from '../../apps/sim/src/world/program/modules/node-sources.ts';
import { entryPointsOf, packagesOf } from '../../tools/packaging/workspace.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';

const libraries = packagesOf(REPOSITORY_DIR)
  .map(({ folder }) => folder)
  .filter((folder) => basename(dirname(folder)) === 'packages');

/** Runs an ES module on the built packages, and parses what it prints. */
async function printedBy(code: string, flags: readonly string[] = []) {
  const command = [process.execPath, ...flags, '--input-type=module', '--eval', code];
  return JSON.parse(await runCommand(command, join(REPOSITORY_DIR, 'interop')));
}

describe.each(libraries.map((folder) => [basename(folder), folder]))('@ml/%s', (_name, folder) => {
  const chunks = () =>
    readdirSync(join(folder, 'dist'), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.js'))
      .map((file) => join(folder, 'dist', file));

  test('the simulator shares a chunk exactly if it would share the modules in it', () => {
    const sources = new Sources([], { isBundled: false });
    for (const chunk of chunks()) {
      const map = `${chunk}.map`;
      const modules: string[] = existsSync(map)
        ? JSON.parse(readFileSync(map, 'utf8')).sources
        : [];
      const isShared = sources.isShared(chunk);
      const misplaced = modules.filter(
        (file) => sources.isShared(resolve(dirname(chunk), file)) !== isShared,
      );
      expect(misplaced, chunk).toEqual([]);
      if (basename(chunk).startsWith('shared-')) expect(isShared, chunk).toBe(true);
    }
  });

  test('no chunk is imported only for side effects, of which esbuild would warn', () => {
    expect(chunks().filter((file) => /^import "\./m.test(readFileSync(file, 'utf8')))).toEqual([]);
  });

  test('no class is renamed, since an error is named after its class', () => {
    const renamed = /\w+\$\d+ = class (extends \S+ )?\{(?!\s*static \{\s*__name)|class \w+\$\d+/g;
    expect(chunks().flatMap((file) => readFileSync(file, 'utf8').match(renamed) ?? [])).toEqual([]);
  });
});

test('each entry point exports what its source does, and functions keep their names', async () => {
  const namesIn = (module) =>
    Object.fromEntries(
      Object.entries(module).map(([key, value]) => [
        key,
        typeof value === 'function' && value.name,
      ]),
    );
  const expected = {};
  for (const [specifier, file] of entryPointsOf(REPOSITORY_DIR, '@ml/source'))
    if (file.includes('/packages/')) expected[specifier] = namesIn(await import(file));
  const files = [...entryPointsOf(REPOSITORY_DIR, 'default')].filter(([name]) => name in expected);
  const built = await printedBy(`
    const names = {};
    for (const [name, file] of ${JSON.stringify(files)}) names[name] = (${namesIn})(await import(file));
    console.log(JSON.stringify(names));`);
  expect(built).toEqual(expected);
});

test("a session store extends the class of the program's express-session", async () => {
  const isStore = await printedBy(`
    import { joinCluster } from '@ml/cluster';
    import { sessionStore } from '@ml/cluster/express-session';
    import { createRequire } from 'node:module';
    const session = createRequire(import.meta.resolve('@ml/cluster'))('express-session');
    const cluster = await joinCluster({ label: 'chunks', host: '127.0.0.1', port: 0, join: [] });
    console.log(sessionStore(cluster) instanceof session.Store);
    process.exit();`);
  expect(isStore).toBe(true);
});

test('a stack trace leads to the line of the source', async () => {
  const stack = await printedBy(
    `import { LwwMap } from '@ml/kv';
    try { new LwwMap().set('a', 1); } catch ({ stack }) { console.log(JSON.stringify(stack)); }`,
    ['--enable-source-maps'],
  );
  const [, file, line] = /at LwwMap\.set \((.+):(\d+):\d+\)/.exec(stack) ?? [];
  expect(file).toBe(join(REPOSITORY_DIR, 'packages/kv/src/codecs/lww-map.ts'));
  expect(readFileSync(file, 'utf8').split('\n')[Number(line) - 1]).toContain('throw new TypeError');
});

test('a task can await the leave of its own store, which finds the task in the stack trace', async () => {
  const hasLeft = await printedBy(`
    import { joinKv } from '@ml/kv/node';
    import { joinRing } from '@ml/ring';
    const kv = await joinKv({ name: 'a', host: '127.0.0.1', port: 0, join: [] });
    const ring = await joinRing({ kv, name: 'workers', flushTimeoutMs: 3_600_000 });
    ring.runPerKey(['key'], async () => {
      await kv.leave();
      console.log(true);
      process.exit();
    });`);
  expect(hasLeft).toBe(true);
});
