import { isBuiltin } from 'node:module';
import { Readable, Writable } from 'node:stream';
import { parseEnv } from 'node:util';
import { realm } from '../node-realm.ts';
import type { Callback, Host } from './host.ts';
import { refusal, refuse, refuseAddon } from './refusal.ts';

/** Facts about the runtime that a simulated process shares with the real one. */
const SHARED = [
  'allowedNodeEnvironmentFlags',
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
const IDS = ['getuid', 'geteuid', 'getgid', 'getegid'];
const USER_ID = 1000;
const USAGE = Object.keys(realm.process.resourceUsage());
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
      argv: [realm.process.execPath, host.program],
      argv0: 'node',
      execArgv: [],
      stdin: Readable.from([]),
      stdout: output('stdout', 1),
      stderr: output('stderr', 2),
      cwd,
      chdir: refuse(host, 'node:process', 'process.chdir()'),
      dlopen: (_module: unknown, path: string) => refuseAddon(host, path),
      getBuiltinModule: (name: string) =>
        isBuiltin(name) ? load(name.replace(/^node:/, '')) : undefined,
      loadEnvFile(path = '.env') {
        const text = Reflect.get(Object(load('fs')), 'readFileSync')(path, 'utf8');
        for (const [name, value] of Object.entries(parseEnv(text))) owner.env[name] ??= `${value}`;
      },
      ...Object.fromEntries(IDS.map((name) => [name, () => USER_ID])),
      // Old packages read this internal when they load.
      binding: (name: string) =>
        name === 'constants' ? Reflect.get(realm.process, 'binding')(name) : {},
      umask: () => 0o22,
      setSourceMapsEnabled() {},
      hasUncaughtExceptionCaptureCallback: () => false,
      getActiveResourcesInfo: () => [],
      constrainedMemory: () => 0,
      availableMemory: () => 2 ** 32,
      resourceUsage: () => Object.fromEntries(USAGE.map((name) => [name, 0])),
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
