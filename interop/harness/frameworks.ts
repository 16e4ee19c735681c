import { join } from 'node:path';

import { MachineLock } from './machine-lock.ts';
import { INTEROP_DIR } from './paths.ts';
import { PNPM, runCommand } from './run-command.ts';

/** Programs on other people's libraries. It is outside the workspace, so that `npm test` does not install those. */
export const FRAMEWORKS_DIR: string = join(INTEROP_DIR, 'frameworks/simulated');

export function installFrameworks(): Promise<void> {
  return installProject('frameworks/simulated');
}

/** Installs a folder of `interop/` from its own lockfile. To change that, run `pnpm add` there with the first three flags. */
export async function installProject(folder: string): Promise<void> {
  await using _lock = await MachineLock.take(folder);
  const flags = [
    '--ignore-workspace',
    '--ignore-pnpmfile',
    '--ignore-scripts',
    '--frozen-lockfile',
    '--trust-lockfile',
    '--prefer-offline',
  ];
  await runCommand([...PNPM, 'install', ...flags], join(INTEROP_DIR, folder));
}
