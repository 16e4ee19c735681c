import realHttp from 'node:http';
import type { Duplex } from 'node:stream';
import { urlToHttpOptions } from 'node:url';
import { isRecord } from '@ml/runtime/internal';
import { PROBE_AGENT } from '../activity.ts';
import { realm } from '../node-realm.ts';
import { callbackOf, type Exports, type Host, subclass } from './host.ts';
import { makeServer, SERVER_METHODS, socketsOf } from './net.ts';
import { baseModule, refuse } from './refusal.ts';
import { type ConnectOptions, SimSocket } from './socket.ts';

const { Date: RealDate } = realm;
const storeHeader = Reflect.get(realHttp.ServerResponse.prototype, '_storeHeader');

const HTTP_SERVER_METHODS: ThisType<realHttp.Server> & object = {
  ...SERVER_METHODS,
  close(...args: unknown[]) {
    Object(SERVER_METHODS).close.apply(this, args);
    this.closeIdleConnections();
    return this;
  },
  closeAllConnections() {
    closeConnections(this, { all: true });
  },
  closeIdleConnections() {
    closeConnections(this, { all: false });
  },
};

/** Node's own HTTP client and server, on simulated sockets. */
export function httpModule(host: Host, net: Exports): Exports {
  const IncomingMessage = subclass(realHttp.IncomingMessage);
  const ServerResponse = subclass(
    realHttp.ServerResponse,
    {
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
    },
    { initialise: (response) => trackRequest(response, host) },
  );
  const Server = subclass(realHttp.Server, HTTP_SERVER_METHODS, {
    prepare: (args) => [
      { IncomingMessage, ServerResponse, ...(isRecord(args[0]) && args[0]) },
      callbackOf(args),
    ],
    initialise(server) {
      // Node would start a real timer here.
      server.removeAllListeners('listening');
      makeServer(server, host, { allowHalfOpen: true, speaksHttp: true });
    },
  });
  const Agent = agentClass(net);
  const ClientRequest = subclass(
    realHttp.ClientRequest,
    {},
    {
      prepare(args) {
        const [url] = args;
        const isUrl = typeof url === 'string' || url instanceof URL;
        const options = {
          ...(isUrl && urlToHttpOptions(new URL(url))),
          ...args.slice(isUrl ? 1 : 0).find(isRecord),
          // Wherever Node would fall back on its own agent, which opens real sockets.
          _defaultAgent: module.globalAgent ?? new Agent(),
        };
        return [options, callbackOf(args)];
      },
    },
  );
  const request = (...args: unknown[]): realHttp.ClientRequest =>
    Reflect.construct(ClientRequest, args);
  const module: Exports & { globalAgent?: realHttp.Agent } = {
    ...baseModule(host, 'http'),
    ...{ IncomingMessage, ServerResponse, ClientRequest, Server, Agent, request },
    globalAgent: new Agent({ keepAlive: true, timeout: 5000 }),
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

/** Tells the process's activity when a request begins and ends. */
function trackRequest(response: realHttp.ServerResponse, { owner }: Host): void {
  const { socket, headers } = Object(response.req);
  // Frameworks create responses without a connection to inject requests.
  if (!(socket instanceof SimSocket)) return;
  // The test's fetch() sends this header, and the clients of its load balancer do not.
  if ('sec-fetch-mode' in headers) owner.watchEvent();
  const isProbe = headers['user-agent'] === PROBE_AGENT;
  owner.activity.beginRequest();
  response.once('close', () =>
    owner.activity.endRequest({ isAnswered: response.writableFinished && !isProbe }),
  );
}

/** Node takes the parser off an upgraded socket, and the message off one whose response is sent. */
function closeConnections(server: object, { all }: { readonly all: boolean }): void {
  for (const socket of socketsOf(server)) {
    const isIdle = !Reflect.get(socket, '_httpMessage');
    if (Reflect.get(socket, 'parser') && (all || isIdle)) socket.destroy();
  }
}
