import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { eventually } from '../../interop/harness/eventually.ts';
import { REPOSITORY_DIR } from '../../interop/harness/paths.ts';
import { cpuMs } from '../../interop/harness/process-usage.ts';

const home = mkdtempSync(join(tmpdir(), 'ml-start-'));
/** The peers are installed in this folder. The environment is bare, since variables such as NODE_EXTRA_CA_CERTS slow every start. */
const OPTIONS = {
  cwd: join(REPOSITORY_DIR, 'interop'),
  env: {
    PATH: process.env['PATH'],
    HOME: home,
    PM2_DISCRETE_MODE: '1',
    PM2_DISABLE_VERSION_CHECK: '1',
  },
};
/** The exit codes for the verdicts of `ring show` and `ring wait`. */
const VERDICTS: readonly unknown[] = [3, 4, 5];

const servers = new Set<ChildProcess>();
process.once('exit', () => {
  for (const server of servers) server.kill('SIGKILL');
  try {
    // Even `pm2 --help` leaves a daemon.
    process.kill(Number(readFileSync(join(home, '.pm2/pm2.pid'), 'utf8')), 'SIGKILL');
  } catch {
    // pm2 has not run.
  }
  rmSync(home, { recursive: true, force: true, maxRetries: 3 });
});

/** The CPU time of Node with these arguments. The shell also counts the threads that compile while the process exits. */
export async function untilExitMs(args: readonly string[]): Promise<number> {
  const timed = ['-c', 'TIMEFORMAT="%3U %3S"; time "$@" >/dev/null', 'bash', process.execPath];
  const { stderr } = await promisify(execFile)('bash', [...timed, ...args], OPTIONS).catch(
    (error) => (VERDICTS.includes(error.code) ? error : Promise.reject(error)),
  );
  const [, user, system] = /(\S+) (\S+)\s*$/.exec(stderr) ?? [];
  return (Number(user) + Number(system)) * 1000;
}

/** Starts a server, and resolves with its CPU time once `/ready` answers at that port. */
export async function untilReady(
  args: readonly string[],
  port: number,
): Promise<AsyncDisposable & { readonly cpuMs: number }> {
  const server = spawn(process.execPath, args, { ...OPTIONS, stdio: 'ignore' });
  const exited = once(server, 'exit');
  servers.add(server);
  const ask = async (): Promise<void> => {
    const { status } = await fetch(`http://127.0.0.1:${port}/ready`, { method: 'HEAD' });
    if (status !== 200) throw new RangeError(`/ready answers ${status}`);
  };
  await eventually(ask, { what: `the server on port ${port}` });
  return {
    cpuMs: cpuMs(server.pid ?? 0),
    async [Symbol.asyncDispose]() {
      server.kill('SIGKILL');
      await exited;
    },
  };
}
