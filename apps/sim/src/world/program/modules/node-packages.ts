import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** What the loader needs of a `package.json`. */
export interface Package {
  readonly folder: string;
  readonly name?: string;
  readonly type?: string;
}

/** The libraries of this project that a program can import. */
export const OUR_PACKAGES: RegExp =
  /^@ml\/(cluster|config|dns-discovery|gossip|kv|metrics|ring|runtime|transport|wire)(\/|$)/;

/** The package of a path; the innermost, since pnpm nests them. */
const DEPENDENCY = /^.*node_modules[/\\]((?:@[^/\\]+[/\\])?[^/\\]+)/;

const byFolder = new Map<string, Package | undefined>();

/** Forgets what was read, because a test may have written another project since. */
export function forgetPackages(): void {
  byFolder.clear();
}

/** The nearest `package.json` above a file. */
export function packageOf(path: string): Package | undefined {
  const folder = dirname(path);
  if (folder === path || folder.endsWith('node_modules')) return undefined;
  if (byFolder.has(folder)) return byFolder.get(folder);
  const file = join(folder, 'package.json');
  const { name, type } = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8').trim()) : {};
  const found = existsSync(file) ? { folder, name, type } : packageOf(folder);
  byFolder.set(folder, found);
  return found;
}

/** Whether a file belongs to one of {@link OUR_PACKAGES}. */
export function isOurs(path: string): boolean {
  const { name = '', folder = '' } = packageOf(path) ?? {};
  return OUR_PACKAGES.test(name) && /^[/\\](src|dist)[/\\]/.test(path.slice(folder.length));
}

/** The name of the installed package that a file belongs to; undefined for the program's own files. */
export function dependencyOf(path: string): string | undefined {
  return DEPENDENCY.exec(path)?.[1]?.replace('\\', '/');
}
