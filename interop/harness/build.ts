import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { errorMessage } from '@ml/runtime';

import { HarnessError } from './errors.ts';
import { MachineLock } from './machine-lock.ts';
import { BIN_DIR, BUILD_DIR, INTEROP_DIR, REPOSITORY_DIR } from './paths.ts';
import { PNPM, runCommand } from './run-command.ts';

const run = promisify(execFile);

/**
 * Programs under `go/cmd`. `peer-current` is `peer`, built against the dskit of `go/current.mod`. `hashicorp` is a
 * module of its own, since the others replace memberlist by Grafana's fork. `coredns` has its own module too, which
 * pins the version: a newer one may answer differently.
 */
export type GoProgram =
  | 'peer'
  | 'peer-current'
  | 'faultnet'
  | 'netprobe'
  | 'certs'
  | 'discover'
  | 'ringdiff'
  | 'linearizable'
  | 'hashicorp'
  | 'coredns';

/** Time limit for a `beforeAll` that builds: cold and beside other work it takes minutes. */
export const BUILD_LIMIT_MS = 900_000;

/** The global setup sets this environment variable after it has built, so that test workers skip the build. */
export const IS_BUILT = 'ML_INTEROP_IS_BUILT';

const SERVER_MAIN = join(REPOSITORY_DIR, 'apps/server/dist/main.js');
const MAX_OUTPUT_BYTES = 16 << 20;
const built = new Map<GoProgram, Promise<string>>();
let server: Promise<string> | undefined;

/**
 * Builds a program under `go/cmd`, once a process and never twice at the same time on a machine.
 *
 * @returns the binary's path.
 * @throws {HarnessError} when Go is missing or the build fails.
 */
export function goBinary(program: GoProgram): Promise<string> {
  const known = built.get(program);
  if (known !== undefined) return known;
  const building = build(program);
  built.set(program, building);
  return building;
}

/**
 * Brings the build of the server, the simulator and the packages up to date, once a process and never twice at the same
 * time on a machine. Nothing is compiled while sources are as they were at the last build.
 *
 * @returns the path of the server's program.
 * @throws {HarnessError} when the build fails, with what the compiler said.
 */
export function serverMain(): Promise<string> {
  server ??= buildServer();
  return server;
}

async function buildServer(): Promise<string> {
  if (process.env[IS_BUILT] !== undefined) return SERVER_MAIN;
  await using _lock = await MachineLock.take(BUILD_DIR);
  const turbo = [
    'turbo',
    'run',
    'build',
    'stamp',
    '--filter=@ml/server...',
    '--filter=@ml/sim',
    '--output-logs=errors-only',
  ];
  try {
    await runCommand([...PNPM, 'exec', ...turbo], REPOSITORY_DIR);
  } catch (cause) {
    throw new HarnessError(`the server cannot be built: ${errorMessage(cause)}`, { cause });
  }
  return SERVER_MAIN;
}

async function build(program: GoProgram): Promise<string> {
  const path = join(BIN_DIR, program);
  // CI has built all of them, and even finding one current takes Go a second or two.
  if (process.env['ML_GO_IS_BUILT'] !== undefined) return path;
  await using _lock = await MachineLock.take(BIN_DIR);
  await mkdir(BIN_DIR, { recursive: true });
  const source =
    program === 'peer-current'
      ? ['-modfile=current.mod', '-tags=current', './cmd/peer']
      : [`./cmd/${program}`];
  // With the commit stamped in, each commit would link every program again.
  const flags = ['-trimpath', '-buildvcs=false', '-o', path];
  const isModule = program === 'hashicorp' || program === 'coredns';
  if (isModule) await go(['build', '-C', program, ...flags]);
  else await go(['build', ...flags, ...source]);
  return path;
}

async function go(args: readonly string[]): Promise<void> {
  try {
    await run('go', args, {
      cwd: join(INTEROP_DIR, 'go'),
      maxBuffer: MAX_OUTPUT_BYTES,
    });
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') {
      throw new HarnessError(
        'the interop tests need Go 1.27 or newer: `go` is not on the PATH. Install it and run them again',
        { cause: error },
      );
    }
    throw new HarnessError(`go ${args.join(' ')} failed: ${errorMessage(error)}`, { cause: error });
  }
}
