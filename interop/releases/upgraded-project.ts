import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { packagesOf, readManifest } from '../../tools/packaging/workspace.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';

/** Gives `project` today's `@ml/*`, and the third-party dependencies of some built packages of a release. */
export function linkDependencies(project: string, released: readonly string[]): void {
  const links = new Map<string, string>();
  for (const folder of released.filter((one) => existsSync(join(one, 'package.json')))) {
    const { dependencies, devDependencies } = readManifest(folder);
    for (const name of Object.keys({ ...dependencies, ...devDependencies })) {
      if (!name.startsWith('@ml/')) links.set(name, join(folder, 'node_modules', name));
    }
  }
  for (const { folder, manifest } of packagesOf(REPOSITORY_DIR)) links.set(manifest.name, folder);
  for (const [name, target] of links) {
    const link = join(project, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(target, link);
  }
}
