import { readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { pid } from 'node:process';
import { pathToFileURL } from 'node:url';

import { build, type Plugin } from 'esbuild';

import { BUILD_DIR, REPOSITORY_DIR } from './paths.ts';

/** The built server as one file. It starts in less than half the CPU time of its 1,000 modules, and tests start hundreds. */
export const SERVER_BUNDLE: string = join(BUILD_DIR, 'ml-server.mjs');

/** For the CommonJS libraries. */
const DEFINE_REQUIRE = `const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);`;

/** The server finds its console and its version relative to its modules. */
const keepModuleUrls: Plugin = {
  name: 'keep module URLs',
  setup: ({ onLoad }) =>
    onLoad({ filter: /apps\/server\/dist\/.*\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replaceAll(
        'import.meta.url',
        JSON.stringify(pathToFileURL(path).href),
      ),
    })),
};

/** Writes {@link SERVER_BUNDLE} from the current build. A server that starts meanwhile reads a whole file. */
export async function bundleServer(): Promise<void> {
  const partial = `${SERVER_BUNDLE}.${pid}`;
  await build({
    entryPoints: [join(REPOSITORY_DIR, 'apps/server/dist/main.js')],
    outfile: partial,
    bundle: true,
    platform: 'node',
    format: 'esm',
    keepNames: true,
    banner: { js: DEFINE_REQUIRE },
    plugins: [keepModuleUrls],
  });
  await rename(partial, SERVER_BUNDLE);
}
