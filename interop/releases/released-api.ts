import { existsSync, readFileSync, realpathSync } from 'node:fs';

import { entryPointsOf } from '../../tools/packaging/workspace.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { builtRelease } from '../harness/releases.ts';
import { apiBreaks } from './api-breaks.ts';

/** A subpath `internal` serves only our packages of the same version. */
export function publicEntryPoints(
  checkout: string,
  condition: 'types' | 'default',
): ReadonlyMap<string, string> {
  return new Map(
    [...entryPointsOf(checkout, condition)].filter(([name]) => !name.endsWith('/internal')),
  );
}

/** Compares the declarations of a release with the source in the working tree, which needs no build. */
export async function breaksSince(commit: string): Promise<readonly string[]> {
  const root = realpathSync(await builtRelease(commit));
  return apiBreaks(
    { root, entryPoints: publicEntryPoints(root, 'types') },
    { root: REPOSITORY_DIR, entryPoints: entryPointsOf(REPOSITORY_DIR, '@ml/source') },
  );
}

/**
 * Whether a break is listed in `accepted/<commit>/<package>.txt`. Each line there is a reported break up to its colon,
 * or a prefix followed by `*`; `#` lines give the reasons.
 */
export function isAccepted(commit: string, line: string): boolean {
  const [, name] = line.split(/[/ :]/);
  const file = new URL(`accepted/${commit}/${name}.txt`, import.meta.url);
  const [path = ''] = line.split(': ');
  const entries = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return entries.some((entry) =>
    entry.endsWith('*') ? path.startsWith(entry.slice(0, -1)) : path === entry,
  );
}
