import { Console } from 'node:console';
import { EventEmitter } from 'node:events';
import type { Namespace } from '../modules/bindings.ts';
import { Loader } from '../modules/loader.ts';
import type { Program } from '../modules/node-program.ts';
import { createRealm, type Global, setGlobals } from '../node-context.ts';
import { isPureModule, realModule } from '../node-realm.ts';
import { installClocks } from './clocks.ts';
import { cryptoModule } from './computation.ts';
import { fsModule } from './disk/fs.ts';
import { dnsModule } from './dns.ts';
import { fetchOf } from './fetch.ts';
import type { Exports, Host } from './host.ts';
import { httpModule } from './http.ts';
import {
  assertModule,
  asyncHooksModule,
  channelsModule,
  utilModule,
  vmModule,
} from './isolation.ts';
import { dgramModule, osModule } from './machine.ts';
import { netModule } from './net.ts';
import { perfHooksModule, v8Module } from './performance.ts';
import { processObject } from './process-object.ts';
import { refuse, refuseAddon, refusing } from './refusal.ts';
import { SimTimers } from './timers.ts';
import { tlsModule } from './tls.ts';
import { webGlobals } from './web.ts';
import { zlibModule } from './zlib.ts';

/** What a process loads besides files and Node's modules. */
export interface Imports {
  hasFake(key: string): boolean;
  fake(key: string): unknown;
  observeCluster(exports: Namespace): Namespace;
}

/** Creates the realm of a process, with its globals and the stand-ins for Node's modules. Returns its loader. */
export function environment(host: Host, program: Program, imports: Imports): Loader {
  const { owner } = host;
  const global = createRealm();
  const builtin = (name: string): Exports => modules(name);
  const loader = new Loader({
    ...{ global, builtin, sources: program.sources, shared: program.shared },
    ...{ fake: imports.fake, observeCluster: imports.observeCluster },
    loadAddon: (path) => refuseAddon(host, path),
  });
  const modules = builtinModules(host, global, loader);
  const process = processObject(host, (name) =>
    imports.hasFake(name) ? imports.fake(name) : builtin(name),
  );
  const { stdout, stderr } = process;
  owner.console = Object.assign(new Console({ stdout, stderr, colorMode: false }), { Console });
  const { promises: _, ...timers } = builtin('timers');
  const { performance, PerformanceObserver } = builtin('perf_hooks');
  const random = owner.random.fork('Math');
  global.Math.random = () => random.float();
  installClocks(owner, global);
  setGlobals(global, {
    ...{ process, performance, PerformanceObserver, console: owner.console },
    ...timers,
    ...webGlobals(owner, global),
    crypto: builtin('crypto')['webcrypto'],
    fetch: imports.hasFake('fetch')
      ? fakeFetch(imports.fake('fetch'))
      : fetchOf(host, global, builtin),
    WebSocket: refuse(host, 'ws', 'the global WebSocket'),
    EventSource: refuse(host, 'eventsource', 'the global EventSource'),
    BroadcastChannel: refuse(host, 'node:worker_threads', 'BroadcastChannel'),
  });
  return loader;
}

/** Node's modules as one process sees them, each created when it is first asked for. */
function builtinModules(host: Host, global: Global, loader: Loader): (name: string) => Exports {
  const { owner } = host;
  const refused = (name: string): Exports => refusing(host, name, realModule(name));
  const globals = (...names: string[]): Exports =>
    Object.fromEntries(names.map((name) => [name, Reflect.get(global, name)]));
  const standIns: Readonly<Record<string, () => unknown>> = {
    assert: () => assertModule(global),
    async_hooks: () => asyncHooksModule(owner),
    cluster: () => {
      const { fork, setupPrimary, setupMaster, disconnect } = refused('cluster');
      const state = { isPrimary: true, isMaster: true, isWorker: false, workers: {}, settings: {} };
      return Object.assign(new EventEmitter(), state, {
        fork,
        setupPrimary,
        setupMaster,
        disconnect,
      });
    },
    console: () => owner.console,
    crypto: () => cryptoModule(owner),
    dgram: () => dgramModule(host),
    diagnostics_channel: () => channelsModule(owner),
    dns: () => dnsModule(host),
    fs: () => fsModule(host),
    http: () => httpModule(host, builtin('net')),
    // Packages create their agents when they load, and may never use them.
    https: () => ({ ...refused('https'), Agent: builtin('http')['Agent'] }),
    inspector: () => ({ ...refused('inspector'), url() {} }),
    module: () => {
      const { Module } = loader.commonJs;
      return Object.assign(Module, { ...refused('module'), ...Module });
    },
    net: () => netModule(host),
    os: () => osModule(host),
    perf_hooks: () => perfHooksModule(owner),
    process: () => owner.events,
    'stream/web': () => ({
      ...realModule('stream/web'),
      ...globals('CompressionStream', 'DecompressionStream'),
    }),
    timers: () => new SimTimers(owner).module(),
    tls: () => tlsModule(host),
    tty: () => ({ ...refused('tty'), isatty: () => false }),
    util: () => utilModule(global),
    v8: v8Module,
    vm: () => vmModule(global),
    worker_threads: () => ({
      ...refused('worker_threads'),
      ...globals('MessageChannel'),
      ...{ isMainThread: true, parentPort: null, workerData: null, threadId: 0 },
      ...{ markAsUncloneable() {}, markAsUntransferable() {}, getEnvironmentData() {} },
    }),
    zlib: () => zlibModule(host),
  };
  const create = (name: string): unknown => {
    if (Object.hasOwn(standIns, name)) return standIns[name]?.();
    const [parent = '', part] = name.split('/');
    if (part !== undefined && Object.hasOwn(standIns, parent)) return builtin(parent)[part];
    return isPureModule(name) ? realModule(name) : refused(name);
  };
  const loaded = new Map<string, Exports>();
  function builtin(name: string): Exports {
    // Every module is an object with named members.
    const module = loaded.get(name) ?? (create(name) as Exports);
    loaded.set(name, module);
    return module;
  }
  return builtin;
}

/** The function itself, or the default export of a file. */
function fakeFetch(fake: unknown): unknown {
  return typeof fake === 'function' ? fake : Reflect.get(Object(fake), 'default');
}
