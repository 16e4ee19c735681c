// Modules of Node that do no I/O, but whose real versions would leak from one simulated process into another.
import realAssert from 'node:assert';
import realAsyncHooks from 'node:async_hooks';
import realChannels from 'node:diagnostics_channel';
import realUtil from 'node:util';
import { type Global, moveToRealm } from '../node-context.ts';
import { share } from '../node-patches.ts';
import type { SimProcess } from '../process.ts';
import type { Callback, Exports, Host } from './host.ts';
import { baseModule } from './refusal.ts';

const STRICT_COMPARISONS = ['deepStrictEqual', 'notDeepStrictEqual'];
const CHANNEL_EVENTS = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'];
/** The channels that Node's HTTP module publishes to, whichever process is running. */
const BUILT_IN_CHANNEL = /^http\.(client|server)\./;

let processCount = 0;

/** `node:async_hooks`. Each enabled storage slows every promise of the real process, so it is disabled when its process ends. */
export function asyncHooksModule(host: Host): Exports {
  const { owner } = host;
  owner.keepsContext = true;
  class AsyncLocalStorage<T> extends share(realAsyncHooks.AsyncLocalStorage)<T> {
    constructor(...args: []) {
      super(...args);
      owner.cleanups.add(() => this.disable());
    }
  }
  const createHook = (callbacks: Record<string, Callback>): realAsyncHooks.AsyncHook => {
    const own = Object.entries(callbacks).map(([name, run]) => [name, onlyInside(owner, run)]);
    const hook = realAsyncHooks.createHook(Object.fromEntries(own));
    owner.cleanups.add(() => hook.disable());
    return hook;
  };
  return { ...baseModule(host, 'async_hooks'), AsyncLocalStorage, createHook };
}

/** `node:diagnostics_channel`, whose subscribers hear only their own process. */
export function channelsModule(host: Host): Exports {
  const { owner } = host;
  const prefix = `process ${++processCount} `;
  const channels = new Map<string | symbol, realChannels.Channel>();
  const channel = (name: string | symbol): realChannels.Channel => {
    const known = channels.get(name);
    if (known !== undefined) return known;
    const own = realChannels.channel(typeof name === 'string' ? prefix + name : name);
    channels.set(name, own);
    // Node keeps a channel for as long as it has a subscriber.
    own.subscribe = (listener) => {
      // Node's method can change the prototype, and then call itself again.
      const { subscribe } = own;
      Reflect.deleteProperty(own, 'subscribe');
      own.subscribe(listener);
      own.subscribe = subscribe;
      owner.cleanups.add(() => own.unsubscribe(listener));
    };
    if (BUILT_IN_CHANNEL.test(String(name))) {
      const forward = onlyInside(owner, (message) => own.publish(message));
      realChannels.subscribe(name, forward);
      owner.cleanups.add(() => realChannels.unsubscribe(name, forward));
    }
    return own;
  };
  const eventsOf = (name: string) =>
    Object.fromEntries(CHANNEL_EVENTS.map((event) => [event, channel(`tracing:${name}:${event}`)]));
  return {
    ...baseModule(host, 'diagnostics_channel'),
    channel,
    Channel: new Proxy(realChannels.Channel, { construct: (_, [name]) => channel(name) }),
    hasSubscribers: (name: string) => channel(name).hasSubscribers,
    subscribe: (name: string, listener: Callback) => channel(name).subscribe(listener),
    unsubscribe: (name: string, listener: Callback) => channel(name).unsubscribe(listener),
    tracingChannel: (name: unknown) =>
      Reflect.apply(realChannels.tracingChannel, null, [
        typeof name === 'string' ? eventsOf(name) : name,
      ]),
  };
}

/** `node:util`, which must neither read the real command line nor write to the real terminal. */
export function utilModule(host: Host, global: Global, types: Exports): Exports {
  const { owner } = host;
  const debuglog = (section: string): unknown => {
    const sections = (owner.env['NODE_DEBUG'] ?? '').toUpperCase().split(',');
    const enabled = sections.includes(section.toUpperCase());
    const log: Callback = (...args) =>
      enabled &&
      owner.console?.error(`${section.toUpperCase()} ${owner.pid}:`, realUtil.format(...args));
    return Object.assign((...args: unknown[]) => void log(...args), { enabled });
  };
  const deprecate = (deprecated: Callback, text: string): Callback => {
    let hasWarned = false;
    const warn = (): void => {
      if (!hasWarned) owner.print('stderr', `DeprecationWarning: ${text}\n`);
      hasWarned = true;
    };
    return new Proxy(deprecated, {
      apply(...call) {
        warn();
        return Reflect.apply(...call);
      },
    });
  };
  const log: Callback = (...args) =>
    owner.console?.log(new global.Date().toUTCString(), '-', realUtil.format(...args));
  return {
    ...baseModule(host, 'util'),
    ...{ types, debuglog, debug: debuglog, deprecate },
    ...('log' in realUtil && { log }),
    isDeepStrictEqual: comparing(realUtil.isDeepStrictEqual, global),
    parseArgs: (config?: realUtil.ParseArgsConfig) =>
      realUtil.parseArgs({ args: global.process.argv.slice(2), ...config }),
  };
}

/** `node:assert`, for which an object from one of Node's modules equals one of the program. */
export function assertModule(global: Global): unknown {
  const copyOf = (real: object, names: readonly string[]) =>
    Object.assign(
      (...args: unknown[]) => Reflect.apply(realAssert.ok, null, args),
      real,
      Object.fromEntries(names.map((name) => [name, comparing(Reflect.get(real, name), global)])),
    );
  const strict = copyOf(realAssert.strict, [...STRICT_COMPARISONS, 'deepEqual', 'notDeepEqual']);
  return Object.assign(copyOf(realAssert, STRICT_COMPARISONS), {
    strict: Object.assign(strict, { strict }),
  });
}

function comparing(compare: (a: unknown, b: unknown) => unknown, global: Global): Callback {
  return (...args) => Reflect.apply(compare, null, moveToRealm(args, global));
}

function onlyInside(owner: SimProcess, run: Callback): Callback {
  return (...args) => owner.scheduler.isInside(owner) && run(...args);
}
