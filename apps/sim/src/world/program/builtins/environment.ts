import { Console } from 'node:console';
import { createRequire, isBuiltin } from 'node:module';
import type { Bundle } from '../node-bundle.ts';
import { realm, systemError } from '../node-realm.ts';
import { SharedView } from '../replacements.ts';
import { clocks, overriding } from './clocks.ts';
import { cryptoModule, zlibModule } from './computation.ts';
import { dnsModule } from './dns.ts';
import type { Exports, Host } from './host.ts';
import { fetchOf, httpModule } from './http.ts';
import { dgramModule, fsModule, osModule } from './machine.ts';
import { netModule } from './net.ts';
import { processObject } from './process-object.ts';
import { refusal, refuse, refusing, replaceHint } from './refusal.ts';
import { SimTimers } from './timers.ts';
import { tlsModule } from './tls.ts';

type Globals = Parameters<Bundle['run']>[0];

/** Node's modules that neither do I/O nor tell the time. Programs get the real ones. */
const PURE =
  /^(assert|async_hooks|buffer|constants|diagnostics_channel|events|path|punycode|querystring|readline|stream|string_decoder|url|util|v8|vm)(\/|$)/;
const realRequire = createRequire(import.meta.url);
const real = (name: string): Exports => realRequire(`node:${name}`);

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
    https: () => ({ ...refusing(host, 'https', real('https')), Agent: builtin('http')['Agent'] }),
    module: () => ({ ...refusing(host, 'module', real('module')), createRequire: () => load }),
    net: () => netModule(host),
    os: () => osModule(host),
    perf_hooks: () => ({ ...real('perf_hooks'), performance: globals.performance }),
    process: () => globals.process,
    timers: () => timers.module(),
    tls: () => tlsModule(host),
    tty: () => ({ ...refusing(host, 'tty', real('tty')), isatty: () => false }),
    worker_threads: () => ({
      ...refusing(host, 'worker_threads', real('worker_threads')),
      isMainThread: true,
    }),
    zlib: () => zlibModule(host),
  };

  function builtin(name: string): Exports {
    if (name === 'async_hooks') timers.keepsContext = true;
    if (PURE.test(name)) return real(name);
    const [parent = '', part] = name.split('/');
    const module =
      loaded.get(parent) ?? standIns[parent]?.() ?? refusing(host, parent, real(parent));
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
