// Checks the entry points, type declarations, licences and README links of the tarballs in packs/.
import { execFileSync, execSync } from 'node:child_process';

import { tarballOf } from './tarballs.ts';
import { packagesOf, ROOT } from './workspace.ts';

/** The licences of what a package bundles. */
const THIRD_PARTY: Readonly<Record<string, readonly string[]>> = {
  '@ml/config': ['zod', 'yaml'].map((name) => `dist/third-party/${name}.txt`),
  '@ml/server': [
    ...['libraries', 'inter', 'geist-mono'].map((name) => `dist/web/third-party/${name}.txt`),
    ...['fastify', 'prom-client', 'protobufjs', 'yaml', 'zod'].map(
      (name) => `dist/third-party/${name}.txt`,
    ),
  ],
};

for (const { manifest } of packagesOf(ROOT)) {
  const tarball = tarballOf(manifest);
  // pnpm adds the workspace's licence only to a package without any file of a similar name. tar fails if it is missing.
  const read = (file: string): string =>
    execFileSync('tar', ['-xzOf', tarball, `package/${file}`], { encoding: 'utf8' });
  for (const file of ['LICENSE', ...(THIRD_PARTY[manifest.name] ?? [])]) read(file);
  if (read('README.md').includes('](../')) throw new TypeError(`${tarball} has a dead link`);
  // On Windows these two are batch files, which only a shell starts.
  execSync(`publint --strict "${tarball}"`, { encoding: 'utf8' });
  if (manifest.exports !== undefined) execSync(`attw "${tarball}"`, { encoding: 'utf8' });
  console.log(`ok      ${manifest.name}`);
}
