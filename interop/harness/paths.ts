import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** The interop workspace. */
export const INTEROP_DIR: string = fileURLToPath(new URL('..', import.meta.url));

/** The whole repository. */
export const REPOSITORY_DIR: string = join(INTEROP_DIR, '..');

/** Everything built or installed for the interop tests; may be deleted at any time. */
export const BUILD_DIR: string = join(INTEROP_DIR, '.build');

/** Binaries built from `go/` and installed tools. */
export const BIN_DIR: string = join(BUILD_DIR, 'bin');

/** Arguments with which Node runs a program against the packages' sources, from any folder. */
export const FROM_SOURCE: readonly string[] = [
  '--conditions=@ml/source',
  '--import',
  // Vitest's global setup has no `import.meta.resolve`.
  pathToFileURL(createRequire(import.meta.url).resolve('tsx')).href,
];
