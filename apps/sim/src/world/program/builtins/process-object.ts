import { Readable, Writable } from 'node:stream';
import { realm } from '../node-realm.ts';
import type { Callback, Host } from './host.ts';
import { refusal, refuse } from './refusal.ts';

/** Facts about the runtime that a simulated process shares with the real one. */
const SHARED = [
  'arch',
  'config',
  'execPath',
  'features',
  'platform',
  'release',
  'version',
  'versions',
];
const MEMORY = {
  rss: 2 ** 26,
  heapTotal: 2 ** 25,
  heapUsed: 2 ** 24,
  external: 0,
  arrayBuffers: 0,
};
const { nextTick, cwd } = realm.process;

/** The global `process`, as far as the simulator reads it. */
export interface ProcessObject {
  readonly stdout: Writable;
  readonly stderr: Writable;
}

/** The global `process` of a program. `load` loads Node's modules for it. */
export function processObject(host: Host, load: (name: string) => unknown): ProcessObject {
  const { owner } = host;
  const output = (stream: 'stdout' | 'stderr', fd: number): Writable => {
    const writable = new Writable({
      decodeStrings: false,
      write(chunk, _encoding, done) {
        owner.print(stream, String(chunk));
        done();
      },
    });
    return Object.assign(writable, { fd, isTTY: false });
  };
  const nanoseconds = (): bigint => BigInt(Math.round(owner.scheduler.now * 1000)) * 1000n;
  const hrtime = ([seconds = 0, nanos = 0]: readonly number[] = []): number[] => {
    const since = nanoseconds() - BigInt(seconds) * 1_000_000_000n - BigInt(nanos);
    return [Number(since / 1_000_000_000n), Number(since % 1_000_000_000n)];
  };
  return Object.assign(
    owner.events,
    Object.fromEntries(SHARED.map((key) => [key, Reflect.get(realm.process, key)])),
    {
      [Symbol.toStringTag]: 'process',
      pid: owner.pid,
      ppid: 1,
      title: 'node',
      env: owner.env,
      argv: ['node', host.program],
      execArgv: [],
      stdin: Readable.from([]),
      stdout: output('stdout', 1),
      stderr: output('stderr', 2),
      cwd,
      chdir: refuse(host, 'node:process', 'process.chdir()'),
      getBuiltinModule: load,
      nextTick: (run: Callback, ...args: unknown[]) =>
        nextTick(() => owner.guard(() => run(...args))),
      hrtime: Object.assign(hrtime, { bigint: nanoseconds }),
      uptime: () => (owner.scheduler.now - owner.startedAt) / 1000,
      memoryUsage: Object.assign(() => ({ ...MEMORY }), { rss: () => MEMORY.rss }),
      cpuUsage: () => ({ user: 0, system: 0 }),
      emitWarning: (warning: unknown) => owner.print('stderr', `Warning: ${warning}\n`),
      exit: (code: unknown = owner.events.exitCode) => owner.exit(Number(code ?? 0)),
      abort: () => owner.exit(134),
      kill(pid: number, signal: string | number = 'SIGTERM'): true {
        if (pid !== owner.pid) throw refusal(host, 'node:process', 'a signal to another process');
        if (signal !== 0) owner.signal(String(signal));
        return true;
      },
    },
  );
}
