// Checks the entry points, type declarations, licence and README links of the tarballs in packs/.
import { execFileSync } from 'node:child_process';

import { tarballOf } from './tarballs.ts';
import { packagesOf, ROOT } from './workspace.ts';

for (const { manifest } of packagesOf(ROOT)) {
  const tarball = tarballOf(manifest);
  // pnpm adds the workspace's licence only to a package without any file of a similar name. tar fails if it is missing.
  const read = (file: string): string =>
    execFileSync('tar', ['-xzOf', tarball, `package/${file}`], { encoding: 'utf8' });
  read('LICENSE');
  if (read('README.md').includes('](../')) throw new TypeError(`${tarball} has a dead link`);
  execFileSync('publint', ['--strict', tarball], { encoding: 'utf8' });
  if (manifest.exports !== undefined) execFileSync('attw', [tarball], { encoding: 'utf8' });
  console.log(`ok      ${manifest.name}`);
}
