// Fills bundle/, to which the root's `dependencies` point, for `npm install <git URL>`. Needs a build.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { pack, tarballOf } from './tarballs.ts';
import { packagesOf, ROOT, readManifest } from './workspace.ts';

await pack({ portable: true });
for (const { folder, manifest } of packagesOf(ROOT)) {
  const cwd = join(ROOT, 'bundle', basename(folder));
  mkdirSync(cwd, { recursive: true });
  execFileSync('tar', ['-xzf', '-', '--strip-components=1'], {
    cwd,
    input: readFileSync(tarballOf(manifest)),
  });
  // The root declares these. Here they would contradict the user's lockfile, which npm planned without them.
  const { dependencies, peerDependencies, bin, ...rest } = readManifest(cwd);
  writeFileSync(join(cwd, 'package.json'), `${JSON.stringify(rest, undefined, 2)}\n`);
}
