import { existsSync } from 'node:fs';
import { mkdir, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { MachineLock } from './machine-lock.ts';
import { BUILD_DIR, CACHE_DIR } from './paths.ts';
import { runCommand } from './run-command.ts';

/** The oldest Node that we admit, and the newest. */
export const NODE_RANGE: readonly string[] = ['20.19.0', '26'];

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

/** A folder in which programs find better-sqlite3. Without optimisation it compiles in a fraction of the time. */
export async function sqliteDriverDir(): Promise<string> {
  const folder = join(CACHE_DIR, `sqlite-abi-${process.versions.modules}`);
  await mkdir(folder, { recursive: true });
  await using _lock = await MachineLock.take(folder);
  if (existsSync(join(folder, 'node_modules/better-sqlite3/build/Release/better_sqlite3.node')))
    return folder;
  await writeFile(join(folder, 'package.json'), '{ "private": true }');
  const flags = ['CFLAGS=-O0', 'CXXFLAGS=-O0'];
  await runCommand(['env', ...flags, 'npm', 'install', 'better-sqlite3@12'], folder);
  return folder;
}
