import { METHODS } from 'node:http';
import { isBuiltin } from 'node:module';
import { resolve } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { parseEnv } from 'node:util';
import { realm, systemError } from '../node-realm.ts';
import { useTimeZone } from '../node-scheduler.ts';
import type { SimProcess } from '../process.ts';
import type { Callback, Host } from './host.ts';
import { USER_ID } from './machine.ts';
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
const USAGE = Object.keys(realm.process.resourceUsage());
const { nextTick } = realm.process;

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
  const nanoseconds = (): bigint => BigInt(Math.round(owner.readClock() * 1000)) * 1000n;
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
      env: variables(owner),
      argv: [realm.process.execPath, ...host.argv],
      argv0: 'node',
      execArgv: [],
      stdin: Readable.from([]),
      stdout: output('stdout', 1),
      stderr: output('stderr', 2),
      cwd: () => owner.cwd,
      chdir: (folder: string) => changeFolder(owner, folder, Object(load('fs'))),
      report: { getReport: () => ({ header: reportHeader(), sharedObjects: [] }) },
      dlopen: (_module: unknown, path: string) => refuseAddon(host, path),
      getBuiltinModule: (name: string) =>
        isBuiltin(name) ? load(name.replace(/^node:/, '')) : undefined,
      loadEnvFile(path = '.env') {
        const text = Reflect.get(Object(load('fs')), 'readFileSync')(path, 'utf8');
        for (const [name, value] of Object.entries(parseEnv(text)))
          Object(owner.events).env[name] ??= `${value}`;
      },
      ...Object.fromEntries(IDS.map((name) => [name, () => USER_ID])),
      binding: (name: string) => binding(host, name),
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
      uptime: () => owner.uptimeMs() / 1000,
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

/** `process.env`: it holds only strings, and a new `TZ` takes effect at once. */
function variables(owner: SimProcess): SimProcess['env'] {
  const changed = (name: string | symbol): true => {
    if (name !== 'TZ') return true;
    owner.timeZone = owner.env['TZ'] ?? 'UTC';
    useTimeZone(owner.timeZone);
    return true;
  };
  return new Proxy(owner.env, {
    set: (env, name, value) => Reflect.set(env, name, `${value}`) && changed(name),
    deleteProperty: (env, name) => Reflect.deleteProperty(env, name) && changed(name),
  });
}

function changeFolder(owner: SimProcess, folder: string, fs: typeof import('node:fs')): void {
  const path = resolve(owner.cwd, folder);
  const stats = fs.statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory()) {
    owner.cwd = fs.realpathSync(path);
    return;
  }
  const [code, text] = stats
    ? ['ENOTDIR', 'not a directory']
    : ['ENOENT', 'no such file or directory'];
  const fields = { syscall: 'chdir', path: owner.cwd, dest: folder };
  throw systemError(code, `${code}: ${text}, chdir '${owner.cwd}' -> '${folder}'`, fields);
}

/** Packages read it to tell glibc from musl. */
function reportHeader(): object {
  return {
    nodejsVersion: realm.process.version,
    glibcVersionRuntime: '2.36',
    glibcVersionCompiler: '2.28',
  };
}

/** Old packages read these internals when they load. */
function binding(host: Host, name: string): unknown {
  if (name === 'constants') return Reflect.get(realm.process, 'binding')(name);
  if (name !== 'http_parser') return {};
  return {
    methods: [...METHODS],
    HTTPParser: refuse(host, 'node:http', "the parser of process.binding('http_parser')"),
  };
}
