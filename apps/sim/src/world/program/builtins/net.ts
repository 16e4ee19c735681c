import { EventEmitter } from 'node:events';
import realNet from 'node:net';
import { isRecord } from '@ml/runtime';
import type { SocketAddress } from '../connection.ts';
import { systemError } from '../node-realm.ts';
import { KeepAlive } from '../process.ts';
import { callbackOf, type Exports, type Host } from './host.ts';
import { refusal } from './refusal.ts';
import { addressOptions, type ConnectOptions, SimSocket } from './socket.ts';

/** `node:net` on the simulated network. */
export function netModule(host: Host): Exports {
  class Socket extends SimSocket {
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
  const connect = (...args: unknown[]): SimSocket =>
    new Socket(addressOptions(args)).connect(...args);
  return {
    ...realNet,
    Socket,
    Stream: Socket,
    Server,
    connect,
    createConnection: connect,
    createServer: (...args: unknown[]) => new Server(...args),
  };
}

/** Gives an emitter the methods of `net.Server`. Returns its open sockets. */
export function makeServer(
  server: EventEmitter,
  host: Host,
  { allowHalfOpen, speaksHttp }: { readonly allowHalfOpen: boolean; readonly speaksHttp: boolean },
): ReadonlySet<SimSocket> {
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
    const port = Number(wanted) || network.freePort();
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
    if (speaksHttp) Reflect.get(server, 'closeIdleConnections')();
    return server;
  }

  const keep = (wanted: boolean) => (): EventEmitter => {
    alive.setWanted(wanted);
    return server;
  };
  Object.defineProperty(server, 'listening', { get: () => bound !== undefined });
  Object.assign(server, {
    listen,
    close,
    ref: keep(true),
    unref: keep(false),
    address: () =>
      bound === undefined
        ? null
        : { address: bound.address, family: `IPv${realNet.isIP(bound.address)}`, port: bound.port },
    getConnections: (callback: (error: null, count: number) => void) =>
      owner.complete(0, () => callback(null, sockets.size)),
    [Symbol.asyncDispose]: () => new Promise((resolve) => close(resolve)),
  });
  return sockets;
}
