import { execFile } from 'node:child_process';

import { HarnessError } from './errors.ts';

/** Runs pnpm on a machine that has only npm. */
export const PNPM: readonly string[] = ['npx', '--yes', 'pnpm@12'];

/**
 * Runs a command to completion, with `env` added to the environment.
 *
 * @returns its standard output.
 * @throws {HarnessError} with all its output, unless it exits with 0.
 */
export function runCommand(
  [command = '', ...args]: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv = {},
): Promise<string> {
  const options = { cwd, env: { ...process.env, ...env }, maxBuffer: 16 << 20 };
  return new Promise((resolve, reject) => {
    execFile(command, args, options, (cause, stdout) => {
      if (cause === null) resolve(stdout);
      else reject(new HarnessError(`${cause.message}\n${stdout}`, { cause }));
    });
  });
}
