import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { execPath } from 'node:process';

/** The main file of `ml-server` or `ml-sim` in a built checkout. */
export function mainOf(checkout: string, program: string): string {
  return join(checkout, 'apps', program.replace('ml-', ''), 'bin', `${program}.js`);
}

/** Runs a command such as `['ml-sim', 'list']` with the programs of a built checkout. */
export function runProgram(
  checkout: string,
  [program = '', ...args]: readonly string[],
): { readonly status: number | null; readonly output: string } {
  const options = { encoding: 'utf8', timeout: 600_000 } as const;
  const { status, stdout, stderr } = spawnSync(
    execPath,
    [mainOf(checkout, program), ...args],
    options,
  );
  return { status, output: stdout + stderr };
}
