// Checks the entry points and type declarations of the tarballs in packs/.
import { execFileSync } from 'node:child_process';

import { tarballOf } from './tarballs.ts';
import { packagesOf, ROOT } from './workspace.ts';

for (const { manifest } of packagesOf(ROOT)) {
  const tarball = tarballOf(manifest);
  execFileSync('publint', ['--strict', tarball], { encoding: 'utf8' });
  if (manifest.exports !== undefined) execFileSync('attw', [tarball], { encoding: 'utf8' });
  console.log(`ok      ${manifest.name}`);
}
