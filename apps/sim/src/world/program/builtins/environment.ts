import { Console } from 'node:console';
import { isBuiltin } from 'node:module';
import type { Bundle } from '../node-bundle.ts';
import { isPureModule, realModule, realm, systemError } from '../node-realm.ts';
import { SharedView } from '../replacements.ts';
import { clocks, overriding } from './clocks.ts';
import { cryptoModule } from './computation.ts';
import { dnsModule } from './dns.ts';
import type { Exports, Host } from './host.ts';
import { fetchOf, httpModule } from './http.ts';
import { dgramModule, fsModule, osModule } from './machine.ts';
import { netModule } from './net.ts';
import { processObject } from './process-object.ts';
import { refusal, refuse, refusing, replaceHint } from './refusal.ts';
import { SimTimers } from './timers.ts';
import { tlsModule } from './tls.ts';
import { zlibModule } from './zlib.ts';

type Globals = Parameters<Bundle['run']>[0];

/** The globals of a process. Their `require` loads the stand-ins for Node's modules, and the replacements. */
export function environment(host: Host, replacements: ReadonlyMap<string, unknown>): Globals {
  const { owner } = host;
  const timers = new SimTimers(owner);
  const shared = new SharedView(owner);
  const loaded = new Map<string, Exports>();
  const standIns: Readonly<Record<string, () => object>> = {
    console: () => globals.console,
    crypto: () => cryptoModule(owner),
    dgram: () => dgramModule(host),
    dns: () => dnsModule(host),
    fs: () => fsModule(host),
    http: () => httpModule(host),
    // Packages create their agents when they load, and may never use them.
    https: () => ({
      ...refusing(host, 'https', realModule('https')),
      Agent: builtin('http')['Agent'],
    }),
    module: () => ({
      ...refusing(host, 'module', realModule('module')),
      createRequire: () => load,
    }),
    net: () => netModule(host),
    os: () => osModule(host),
    perf_hooks: () => ({ ...realModule('perf_hooks'), performance: globals.performance }),
    process: () => globals.process,
    timers: () => timers.module(),
    tls: () => tlsModule(host),
    tty: () => ({ ...refusing(host, 'tty', realModule('tty')), isatty: () => false }),
    worker_threads: () => ({
      ...refusing(host, 'worker_threads', realModule('worker_threads')),
      isMainThread: true,
    }),
    zlib: () => zlibModule(host),
  };

  function builtin(name: string): Exports {
    if (name === 'async_hooks') owner.keepsContext = true;
    if (isPureModule(name)) return realModule(name);
    const [parent = '', part] = name.split('/');
    const module =
      loaded.get(parent) ?? standIns[parent]?.() ?? refusing(host, parent, realModule(parent));
    // Every module is an object with named members.
    loaded.set(parent, module as Exports);
    return (part === undefined ? module : Reflect.get(module, part)) as Exports;
  }

  function load(specifier: string): unknown {
    const name = specifier.replace(/^node:/, '');
    if (replacements.has(name)) return shared.of(replacements.get(name));
    if (isBuiltin(`node:${name}`)) return builtin(name);
    if (name.endsWith('.node')) throw refusal(host, name, `the native addon ${name}`);
    throw systemError(
      'MODULE_NOT_FOUND',
      `Cannot find module '${name}': a simulation has only the modules that the source names in a string literal. Import it that way, or ${replaceHint(host.caller() ?? name)}`,
    );
  }

  const process = processObject(host, load);
  const random = owner.random.fork('Math');
  const { promises: _, ...timerGlobals } = builtin('timers');
  const { stdout, stderr } = process;
  const globals = {
    ...timerGlobals,
    ...clocks(owner),
    process,
    require: load,
    console: Object.assign(new Console({ stdout, stderr, colorMode: false }), { Console }),
    crypto: builtin('crypto')['webcrypto'],
    fetch: replacements.has('fetch') ? fakeFetch(load('fetch')) : fetchOf(host),
    Math: overriding(realm.Math, { random: () => random.float() }),
    // Polyfills add to it.
    Reflect: overriding(realm.Reflect, {}),
    WebSocket: refuse(host, 'ws', 'the global WebSocket'),
    EventSource: refuse(host, 'eventsource', 'the global EventSource'),
    BroadcastChannel: refuse(host, 'node:worker_threads', 'BroadcastChannel'),
  };
  const global = new Proxy(globals, {
    get: (own, key) => Reflect.get(key in own ? own : realm, key),
    has: (own, key) => key in own || key in realm,
  });
  // TypeScript does not know the names of the timer functions here.
  return Object.assign(globals, { global, globalThis: global }) as unknown as Globals;
}

/** The function itself, or the default export of a file. */
function fakeFetch(fake: unknown): unknown {
  return typeof fake === 'function' ? fake : Reflect.get(Object(fake), 'default');
}
