import { execSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join, relative } from 'node:path';

import { buildCommonJs } from './commonjs.ts';
import { editReadme, standaloneReadme } from './readme-links.ts';
import { type Manifest, packagesOf, ROOT, readManifest } from './workspace.ts';

/** Where `npm run pack` writes the tarballs. */
export const PACKS: string = join(ROOT, 'packs');

/** The path of a package's tarball. */
export function tarballOf({ name, version }: Manifest): string {
  return join(PACKS, `${name.replace('@ml/', 'ml-')}-${version}.tgz`);
}

/**
 * Packs the built packages. By default each tarball refers to the others by absolute path, so it installs alone.
 * `portable` ones have version ranges, as in a registry: they can be moved, but must be installed together.
 */
export async function pack({ portable }: { readonly portable: boolean }): Promise<void> {
  for (const one of packagesOf(ROOT)) await buildCommonJs(one);
  rmSync(PACKS, { recursive: true, force: true });
  const [pnpm] = readManifest(ROOT).packageManager?.split('+') ?? ['pnpm'];
  execSync(
    `npx --yes ${pnpm} --recursive --filter "./packages/*" --filter "./apps/*" pack --pack-destination packs`,
    {
      cwd: ROOT,
      env: { ...process.env, ML_LINK_TARBALLS: portable ? '' : '1' },
      encoding: 'utf8',
    },
  );
  const host = readManifest(ROOT).repository?.url.replace(/^git\+|\.git$/g, '');
  for (const { folder, manifest } of packagesOf(ROOT)) {
    const path = relative(ROOT, folder).replaceAll('\\', '/');
    editReadme(tarballOf(manifest), (markdown) => standaloneReadme(markdown, path, host));
  }
}
