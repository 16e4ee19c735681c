import { readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { pid } from 'node:process';
import { pathToFileURL } from 'node:url';

import { build, type Plugin } from 'esbuild';

import { BUILD_DIR, REPOSITORY_DIR } from './paths.ts';

/** The built server as one file. Starting it takes less than half the CPU time of loading its modules one by one. */
export const SERVER_BUNDLE: string = join(BUILD_DIR, 'ml-server.mjs');

/** For the CommonJS libraries. */
const DEFINE_REQUIRE = `const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);`;

/** Gives each module its original `import.meta.url`, from which the server locates its web console and version files. */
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

/** Writes {@link SERVER_BUNDLE} from the current build. The file is replaced atomically, as a server may be starting. */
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
