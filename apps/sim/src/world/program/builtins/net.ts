import { EventEmitter } from 'node:events';
import { isIP } from 'node:net';
import { isRecord } from '@ml/runtime/internal';
import type { SocketAddress } from '../connection.ts';
import { share } from '../node-patches.ts';
import { systemError } from '../node-realm.ts';
import { KeepAlive } from '../process.ts';
import { type Callback, callbackOf, type Exports, type Host } from './host.ts';
import { baseModule, refusal } from './refusal.ts';
import { addressOptions, type ConnectOptions, checkedPort, SimSocket } from './socket.ts';

const servers = new WeakMap<
  object,
  { readonly methods: object; readonly sockets: ReadonlySet<SimSocket> }
>();

/** The methods of `net.Server`, for the prototype of a class whose instances have been through {@link makeServer}. */
export const SERVER_METHODS: Readonly<Record<string, Callback>> = Object.fromEntries(
  ['listen', 'close', 'ref', 'unref', 'address', 'getConnections'].map((name) => [
    name,
    function (this: object, ...args: unknown[]) {
      return Reflect.get(Object(servers.get(this)?.methods), name)(...args);
    },
  ]),
);

/** The open sockets of a server. */
export function socketsOf(server: object): Iterable<SimSocket> {
  return servers.get(server)?.sockets ?? [];
}

/** `node:net` on the simulated network. */
export function netModule(host: Host): Exports {
  class Socket extends share(SimSocket) {
    constructor(options?: ConnectOptions) {
      super(host, options);
    }

    static override [Symbol.hasInstance](value: unknown): boolean {
      return value instanceof SimSocket;
    }
  }
  class Server extends EventEmitter {
    constructor(...args: unknown[]) {
      super();
      const { allowHalfOpen } = isRecord(args[0]) ? args[0] : {};
      makeServer(this, host, { allowHalfOpen: allowHalfOpen === true, speaksHttp: false });
      const onConnection = callbackOf(args);
      if (onConnection !== undefined) this.on('connection', onConnection);
    }
  }
  // An HTTP server is one too, and a subclass keeps the usual test.
  Object.defineProperty(Server, Symbol.hasInstance, {
    value(this: unknown, value: object): boolean {
      return this === Server
        ? servers.has(value)
        : Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
  Object.assign(Server.prototype, SERVER_METHODS);
  const connect = (...args: unknown[]): SimSocket =>
    new Socket(addressOptions(args)).connect(...args);
  return {
    ...baseModule(host, 'net'),
    ...{ setDefaultAutoSelectFamily() {}, setDefaultAutoSelectFamilyAttemptTimeout() {} },
    Socket,
    Stream: Socket,
    Server,
    connect,
    createConnection: connect,
    createServer: (...args: unknown[]) => new Server(...args),
  };
}

/** Gives an emitter the state of a `net.Server`. */
export function makeServer(
  server: EventEmitter,
  host: Host,
  { allowHalfOpen, speaksHttp }: { readonly allowHalfOpen: boolean; readonly speaksHttp: boolean },
): void {
  const { owner, network } = host;
  const alive = new KeepAlive(owner);
  const sockets = new Set<SimSocket>();
  let bound: (SocketAddress & { stop(): void }) | undefined;
  let closing = false;
  const closeIfDrained = (): void => {
    if (!closing || sockets.size > 0) return;
    closing = false;
    owner.complete(0, () => server.emit('close'));
  };
  const serve = (socket: SimSocket): void => {
    sockets.add(socket);
    socket.once('close', () => {
      sockets.delete(socket);
      closeIfDrained();
    });
    server.emit('connection', socket);
  };

  function listen(...args: unknown[]): EventEmitter {
    const { host: name = '::', port: wanted, path } = addressOptions(args);
    if (path) throw refusal(host, 'node:net', `listening at the socket ${path}`);
    const named = name === owner.machine.name ? owner.machine.address : name;
    const address = name === 'localhost' ? '127.0.0.1' : named;
    const port = checkedPort(wanted ?? 0) || network.freePort();
    const onAccepted = owner.inContext(serve);
    const stop = network.listen({
      owner,
      address,
      port,
      speaksHttp,
      accept(endpoint) {
        if (bound === undefined) return endpoint.close(true);
        const socket = new SimSocket(host, { allowHalfOpen });
        socket.open(endpoint);
        onAccepted(socket);
      },
    });
    const callback = callbackOf(args);
    if (callback !== undefined) server.once('listening', callback);
    if (typeof stop === 'string') {
      const fields = { syscall: 'listen', address, port };
      const error = systemError(stop, `listen ${stop}: ${address}:${port}`, fields);
      owner.complete(0, () => server.emit('error', error));
      return server;
    }
    bound = { address, port, stop };
    alive.setActive(true);
    owner.complete(0, () => {
      server.emit('listening');
      if (speaksHttp) host.onHttpListening();
    });
    return server;
  }

  function close(callback?: (error?: Error) => void): EventEmitter {
    const error = bound ? [] : [systemError('ERR_SERVER_NOT_RUNNING', 'Server is not running.')];
    if (callback !== undefined) server.once('close', () => callback(...error));
    bound?.stop();
    bound = undefined;
    closing = true;
    closeIfDrained();
    alive.setActive(false);
    return server;
  }

  const keep = (wanted: boolean) => (): EventEmitter => {
    alive.setWanted(wanted);
    return server;
  };
  Object.defineProperty(server, 'listening', { get: () => bound !== undefined });
  const methods = {
    listen,
    close,
    ref: keep(true),
    unref: keep(false),
    address: () =>
      bound === undefined
        ? null
        : { address: bound.address, family: `IPv${isIP(bound.address)}`, port: bound.port },
    getConnections: (callback: (error: null, count: number) => void) =>
      owner.complete(0, () => callback(null, sockets.size)),
  };
  servers.set(server, { methods, sockets });
  Object.assign(server, {
    [Symbol.asyncDispose]: () => new Promise((resolve) => Object(server).close(resolve)),
  });
}
