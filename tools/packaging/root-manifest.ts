import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { parse } from 'yaml';

import { type Manifest, packagesOf, type Ranges, readManifest } from './workspace.ts';

/**
 * The root package.json as `npm install <git URL>` needs it. npm plans the user's tree before `bundle/` exists, so the
 * root lists every package and every runtime dependency. npm knows no `catalog:` ranges, so they are spelled out.
 *
 * @throws {RangeError} when two packages want different ranges of one dependency.
 */
export function syncedRootManifest(checkout: string): Manifest {
  const root = readManifest(checkout);
  const { catalog }: { catalog: Ranges } = parse(
    readFileSync(join(checkout, 'pnpm-workspace.yaml'), 'utf8'),
  );
  const packages = packagesOf(checkout);
  const ranges = new Map(
    packages.map(({ folder, manifest }) => [manifest.name, `file:bundle/${basename(folder)}`]),
  );
  for (const { manifest } of packages) {
    for (const [name, written] of Object.entries(manifest.dependencies ?? {})) {
      if (name.startsWith('@ml/')) continue;
      const range = written === 'catalog:' ? (catalog[name] ?? written) : written;
      const other = ranges.get(name) ?? range;
      if (other !== range) {
        throw new RangeError(
          `${manifest.name} wants ${name}@${range}, another package ${other}: move it to the catalog`,
        );
      }
      ranges.set(name, range);
    }
  }
  return {
    ...root,
    version: packages[0]?.manifest.version ?? root.version,
    dependencies: Object.fromEntries([...ranges].sort(([a], [b]) => a.localeCompare(b, 'en'))),
  };
}
