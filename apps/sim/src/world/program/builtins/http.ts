import realHttp from 'node:http';
import type { Duplex } from 'node:stream';
import { urlToHttpOptions } from 'node:url';
import { isRecord } from '@ml/runtime';
import { realm } from '../node-realm.ts';
import { callbackOf, type Exports, type Host, subclass } from './host.ts';
import { makeServer } from './net.ts';
import { refuse } from './refusal.ts';
import type { ConnectOptions } from './socket.ts';

const { Date: RealDate } = realm;
const storeHeader = Reflect.get(realHttp.ServerResponse.prototype, '_storeHeader');

/** Node's own HTTP client and server, on simulated sockets. */
export function httpModule(host: Host, net: Exports): Exports {
  const IncomingMessage = subclass(realHttp.IncomingMessage);
  const ServerResponse = subclass(realHttp.ServerResponse, {
    // Node would take the Date header from the real clock.
    _storeHeader(...args: unknown[]) {
      const { sendDate } = this;
      this.sendDate = false;
      storeHeader.apply(this, args);
      this.sendDate = sendDate;
      const head: string = Reflect.get(this, '_header');
      if (!sendDate || /\r\ndate:/i.test(head)) return;
      const date = new RealDate(host.owner.unixMs()).toUTCString();
      Reflect.set(this, '_header', `${head.slice(0, -2)}Date: ${date}\r\n\r\n`);
    },
  });
  const Base = subclass(realHttp.Server, {}, (server) => listenInSimulation(server, host));
  const withClasses = (args: readonly unknown[]): unknown[] => [
    { IncomingMessage, ServerResponse, ...(isRecord(args[0]) && args[0]) },
    callbackOf(args),
  ];
  const Server = new Proxy(Base, {
    construct: (target, args, newTarget) => Reflect.construct(target, withClasses(args), newTarget),
    apply: (target, self, args) => Reflect.apply(target, self, withClasses(args)),
  });
  const Agent = agentClass(net);
  const request = (...args: unknown[]): realHttp.ClientRequest => {
    const [url] = args;
    const isUrl = typeof url === 'string' || url instanceof URL;
    const options: realHttp.RequestOptions = {
      ...(isUrl && urlToHttpOptions(new URL(url))),
      ...args.slice(isUrl ? 1 : 0).find(isRecord),
    };
    if (options.agent === false) options.agent = new Agent();
    else if (options.createConnection === undefined) options.agent ??= module.globalAgent;
    return realHttp.request(options, callbackOf(args));
  };
  const { METHODS, STATUS_CODES, OutgoingMessage } = realHttp;
  const { maxHeaderSize, validateHeaderName, validateHeaderValue } = realHttp;
  const module = {
    ...{ METHODS, STATUS_CODES, IncomingMessage, OutgoingMessage, ServerResponse },
    ...{ maxHeaderSize, validateHeaderName, validateHeaderValue, Server, Agent, request },
    globalAgent: new Agent({ keepAlive: true, timeout: 5000 }),
    ClientRequest: new Proxy(realHttp.ClientRequest, { construct: (_, args) => request(...args) }),
    get: (...args: unknown[]) => request(...args).end(),
    createServer: (...args: unknown[]) => Reflect.construct(Server, args),
    setMaxIdleHTTPParsers() {},
    WebSocket: refuse(host, 'ws', 'the WebSocket of node:http'),
  };
  return module;
}

/** `http.Agent` on the `node:net` of a process. */
export function agentClass(net: Exports): typeof realHttp.Agent {
  return subclass(realHttp.Agent, {
    // The `path` of an HTTP request is not that of a Unix socket, and its signal does not outlive the request.
    createConnection: ({ signal: _, ...options }: ConnectOptions): Duplex =>
      Object(net).createConnection({ ...options, path: Reflect.get(options, 'socketPath') }),
  });
}

function listenInSimulation(server: realHttp.Server, host: Host): void {
  // Node would start a real timer here.
  server.removeAllListeners('listening');
  const sockets = makeServer(server, host, { allowHalfOpen: true, speaksHttp: true });
  // Node takes the parser off an upgraded socket, and the message off one whose response is sent.
  const close = (all: boolean) => (): void => {
    for (const socket of sockets) {
      const isIdle = !Reflect.get(socket, '_httpMessage');
      if (Reflect.get(socket, 'parser') && (all || isIdle)) socket.destroy();
    }
  };
  server.closeAllConnections = close(true);
  server.closeIdleConnections = close(false);
}
