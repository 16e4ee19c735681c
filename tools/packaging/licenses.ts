import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { OutputAsset, OutputChunk } from 'rolldown';

const PACKAGE_FOLDER = /^.*[/\\]node_modules[/\\](?:@[^/\\]+.)?[^/\\]+/;

/**
 * Copies the licence of each package that rolldown has inlined in `files` to `third-party/` in the folder `output`.
 * The copies do not have "license" in their names, because pnpm would then leave our own out of the tarball.
 */
export function copyLicenses(files: readonly (OutputAsset | OutputChunk)[], output: string): void {
  const ids = files.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
  for (const folder of new Set(ids.flatMap((id) => PACKAGE_FOLDER.exec(id) ?? []))) {
    const { name } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    const names = readdirSync(folder);
    const find = (kind: RegExp): string | undefined => names.find((file) => kind.test(file));
    // A package without a licence file states its licence in its README.
    const license = find(/^licen[cs]e/i) ?? find(/^readme/i);
    if (license === undefined) throw new TypeError(`${name} is bundled, but states no licence`);
    cpSync(join(folder, license), join(output, 'third-party', `${name}.txt`));
  }
}
