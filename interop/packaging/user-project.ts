import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { commandsOf } from '../../tools/code-blocks.ts';
import { tarballOf } from '../../tools/packaging/tarballs.ts';
import { readManifest } from '../../tools/packaging/workspace.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';

/** A user's project outside the checkout. */
export interface UserProject {
  readonly folder: string;
  /** Returns the standard output of a command, or throws. */
  run(...command: readonly string[]): Promise<string>;
}

/** The scope is not ours on npm, so its lookups go to a closed port. */
const NPMRC = `@ml:registry=http://127.0.0.1:9/
fetch-retry-mintimeout=100
fetch-retry-maxtimeout=1000
`;

const ENV = {
  // pnpm's launchers set it, which would let the checkout's modules stand in for missing ones.
  NODE_PATH: undefined,
  npm_config_prefer_offline: 'true',
  pnpm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  // An install from git builds the same sources as the checkout has built.
  TURBO_CACHE_DIR: join(REPOSITORY_DIR, '.turbo/cache'),
};

/** A project with the programs of `project/` and no dependencies, removed when the running test ends. */
export function userProject(env: NodeJS.ProcessEnv = {}): UserProject {
  const folder = scratchFolder();
  cpSync(new URL('project', import.meta.url), folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "private": true }');
  writeFileSync(join(folder, '.npmrc'), NPMRC);
  return { folder, run: (...command) => runCommand(command, folder, { ...ENV, ...env }) };
}

/** The README's install command, for the last commit of this checkout. */
export async function installFromGit(): Promise<readonly string[]> {
  const commit = await runCommand(['git', 'rev-parse', 'HEAD'], REPOSITORY_DIR);
  const url = `git+${pathToFileURL(REPOSITORY_DIR)}#${commit.trim()}`;
  return commandsOf(readFileSync(join(REPOSITORY_DIR, 'README.md'), 'utf8'))
    .filter((command) => command.startsWith('npm install'))
    .flatMap((command) => command.split(' '))
    .map((word) => (word.startsWith('git+') ? url : word));
}

/** The packed tarball of a workspace folder such as `packages/cluster`. */
export function tarball(folder: string): string {
  return tarballOf(readManifest(join(REPOSITORY_DIR, folder)));
}
