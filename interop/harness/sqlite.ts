import { existsSync } from 'node:fs';
import { mkdir, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { MachineLock } from './machine-lock.ts';
import { BUILD_DIR, CACHE_DIR } from './paths.ts';
import { runCommand } from './run-command.ts';

/** The oldest Node that we admit. It lacks `node:sqlite`. */
export const OLDEST_NODE = '20.19.0';

/** The oldest Node that we admit, and the newest. */
export const NODE_RANGE: readonly string[] = [OLDEST_NODE, '26'];

/** A version of Node, or the newest of a major one. From 22 on it has `node:sqlite`. Only the first call needs a network. */
export async function nodeBinary(version: number | string): Promise<string> {
  const link = join(BUILD_DIR, `node-${version}`);
  await using _lock = await MachineLock.take(link);
  if (existsSync(link)) return await realpath(link);
  const argv = ['npx', '--yes', '--prefer-offline', '-p', `node@${version}`, '--', 'node'];
  await mkdir(BUILD_DIR, { recursive: true });
  const binary = (await runCommand([...argv, '--print', 'process.execPath'], BUILD_DIR)).trim();
  // The link dangles after npm's cache has been cleared.
  await rm(link, { force: true });
  await symlink(binary, link);
  return binary;
}

/** A folder in which the oldest Node finds better-sqlite3. Without optimisation it compiles in a fraction of the time. */
export async function sqliteDriverDir(): Promise<string> {
  const folder = join(CACHE_DIR, `sqlite-node-${OLDEST_NODE}`);
  await mkdir(folder, { recursive: true });
  await using _lock = await MachineLock.take(folder);
  if (existsSync(join(folder, 'node_modules/better-sqlite3/build/Release/better_sqlite3.node')))
    return folder;
  await writeFile(join(folder, 'package.json'), '{ "private": true }');
  // This npm package contains Node itself and the C++ headers that better-sqlite3 compiles against.
  const name = `node-${process.platform}-${process.arch}`;
  await runCommand(['npm', 'install', `${name}@${OLDEST_NODE}`], folder);
  const node = join(folder, 'node_modules', name);
  await runCommand(['npm', 'install', 'better-sqlite3@12'], folder, {
    PATH: [join(node, 'bin'), process.env['PATH']].join(delimiter),
    npm_config_nodedir: node,
    CFLAGS: '-O0',
    CXXFLAGS: '-O0',
  });
  return folder;
}
