import {
  Agent,
  type ClientRequest,
  type IncomingMessage,
  request as openRequest,
  type ServerResponse,
} from 'node:http';
import { connect, type Socket } from 'node:net';
import { type Duplex, pipeline, Transform } from 'node:stream';
import { MlError, sleep } from '@ml/runtime';
import type { Cluster } from '../../api.ts';
import { ClusterOptionsError, MemberGoneError } from '../../errors.ts';
import type { ClusterMember } from '../../members/members.ts';

/** The header that marks forwarded requests. They are never forwarded again, so that there are no loops. */
const MARK = 'x-ml-forwarded-by';
/** Time between attempts to connect to the owner, and for how long to try. A dead one is known before. */
const RETRY_INTERVAL_MS = 50;
const RETRY_LIMIT_MS = 3000;
/** Unused connections are closed before the other server does it, after 5 s. */
const IDLE_LIMIT_MS = 4000;
/** Headers about one connection, not about the request. */
const OWN_HEADERS = new Set(['connection', 'keep-alive', 'proxy-connection', 'upgrade', 'expect']);

/** Options of {@link ownerRouter}. */
export interface OwnerRouterOptions {
  /** The key of a request: of its user or its room, for example. Without a key, the process that got it handles it. */
  readonly key: (request: IncomingMessage) => string | undefined;
  /** The port of a member's HTTP server; undefined if it has none. Default: its `meta.http`. */
  readonly port?: (member: ClusterMember) => number | undefined;
}

/** A listener for the `upgrade` event of an HTTP server. */
export type UpgradeHandler = (request: IncomingMessage, socket: Duplex, head: Buffer) => void;

/** Sends requests to the owner of their key. */
export interface OwnerRouter {
  /**
   * For Express, Connect and the like. Calls `next` in the process that owns the key. Put it before everything that reads
   * bodies.
   */
  readonly middleware: (
    request: IncomingMessage,
    response: ServerResponse,
    next: (error?: unknown) => void,
  ) => void;
  /** A listener for the `upgrade` event of the server, for WebSockets. Calls `handler` in the process that owns the key. */
  readonly upgrade: (handler: UpgradeHandler) => UpgradeHandler;
}

/**
 * Brings all requests with one key to one process, the owner of the key, whichever process they reach first. When the owner
 * dies, what it kept in its memory is lost, and so are the requests that it was answering: they get the status 502, and
 * WebSockets are closed. Requests that come after that go to the next owner.
 *
 * ```js
 * const cluster = await joinCluster({ meta: { http: 3000 } });
 * const router = ownerRouter(cluster, { key: (request) => request.url.split('/')[2] });
 * app.use('/rooms', router.middleware);
 * server.on('upgrade', router.upgrade((request, socket, head) => sockets.handleUpgrade(request, socket, head, onSocket)));
 * ```
 *
 * Between members, requests take plain HTTP. They say in `x-forwarded-for` who has sent them. A request is forwarded once
 * at most: for a moment after a process came or went, it can be handled by one that has just lost the key.
 */
export function ownerRouter(cluster: Cluster, options: OwnerRouterOptions): OwnerRouter {
  const router = new Router(cluster, options);
  return {
    middleware: (request, response, next) => void router.route(request, response, next),
    upgrade: (handler) => (request, socket, head) =>
      void router.routeUpgrade(request, { socket, head }, handler),
  };
}

/** Where to reach a member's server. */
interface Target {
  readonly id: string;
  readonly host: string;
  readonly port: number;
}

class Router {
  readonly #cluster: Cluster;
  readonly #key: OwnerRouterOptions['key'];
  readonly #port: (member: ClusterMember) => number | undefined;
  readonly #agent = new Agent({ keepAlive: true, timeout: IDLE_LIMIT_MS });
  /** Requests and connections that were forwarded to a member and are still open, by its id. */
  readonly #underWay = new Map<string, Set<ClientRequest | Socket>>();

  constructor(cluster: Cluster, { key, port = portInMeta }: OwnerRouterOptions) {
    this.#cluster = cluster;
    this.#key = key;
    this.#port = port;
    void this.#watch();
  }

  /** Never rejects. */
  async route(
    request: IncomingMessage,
    response: ServerResponse,
    next: (error?: unknown) => void,
  ): Promise<void> {
    let upstream: ClientRequest | undefined;
    try {
      upstream = await this.#reach(request, (owner) => this.#openRequest(request, owner));
    } catch (error) {
      if (MlError.is(error, 'ML_CLUSTER_MEMBER_GONE')) refuse(response);
      else next(error);
      return;
    }
    if (upstream === undefined) next();
    else if (request.readableDidRead) {
      upstream.destroy();
      next(
        new ClusterOptionsError('ownerRouter: put its middleware before those that read bodies'),
      );
    } else forward(request, response, upstream);
  }

  /** Never rejects. */
  async routeUpgrade(
    request: IncomingMessage,
    client: { readonly socket: Duplex; readonly head: Buffer },
    handler: UpgradeHandler,
  ): Promise<void> {
    const { socket, head } = client;
    const ignore = (): void => {};
    // Without a listener, a client that goes away while we connect would end the process.
    socket.on('error', ignore);
    let upstream: Socket | undefined;
    try {
      upstream = await this.#reach(request, ({ host, port }) => connect({ host, port }));
    } catch (err) {
      this.#cluster.kv.runtime.log.warn({ err }, 'a connection could not be forwarded');
      socket.end('HTTP/1.1 502 Bad Gateway\r\nConnection: close\r\n\r\n');
      return;
    }
    if (upstream === undefined) {
      socket.off('error', ignore);
      handler(request, socket, head);
      return;
    }
    upstream.write(headOf(request, this.#cluster.self.id), 'latin1');
    upstream.write(head);
    pipeline(socket, upstream, ignore);
    pipeline(upstream, socket, ignore);
  }

  /**
   * Connects to the owner of a request's key. Undefined if that is this process. Tries again while the owner refuses: if it
   * is dead, the key soon has another one. @throws {MemberGoneError} when nobody could be reached for 3 s
   */
  async #reach<T extends ClientRequest | Socket>(
    request: IncomingMessage,
    dial: (owner: Target) => T,
  ): Promise<T | undefined> {
    const key = MARK in request.headers ? undefined : this.#key(request);
    const { runtime } = this.#cluster.kv;
    const giveUpAt = runtime.clock.now() + RETRY_LIMIT_MS;
    for (;;) {
      const owner = key === undefined ? undefined : this.#ownerOf(key);
      if (owner === undefined) return undefined;
      const stream = dial(owner);
      this.#track(owner.id, stream);
      if (await isConnected(stream)) return stream;
      if (runtime.clock.now() >= giveUpAt) throw new MemberGoneError(owner.id, 'http');
      await sleep(runtime, RETRY_INTERVAL_MS);
    }
  }

  /** The first owner that has a server. Undefined if that is this process, or if nobody has one. */
  #ownerOf(key: string): Target | undefined {
    for (const member of this.#cluster.owners(key, Number.POSITIVE_INFINITY)) {
      const port = this.#port(member);
      if (port === undefined) continue;
      return member.id === this.#cluster.self.id
        ? undefined
        : { id: member.id, host: member.host, port };
    }
    return undefined;
  }

  #openRequest(request: IncomingMessage, { host, port }: Target): ClientRequest {
    const headers = {
      ...endToEnd(request.headersDistinct),
      'x-forwarded-for': forwardedFor(request),
      [MARK]: this.#cluster.self.id,
    };
    const { method } = request;
    return openRequest({ host, port, path: urlOf(request), method, headers, agent: this.#agent });
  }

  #track(id: string, stream: ClientRequest | Socket): void {
    const streams = this.#underWay.get(id) ?? new Set();
    this.#underWay.set(id, streams.add(stream));
    stream.once('close', () => {
      streams.delete(stream);
      if (streams.size === 0 && this.#underWay.get(id) === streams) this.#underWay.delete(id);
    });
  }

  /** Ends the requests to members that are dead. Members that leave still finish their work. */
  async #watch(): Promise<void> {
    for await (const event of this.#cluster.events()) {
      if (event.type !== 'leave' || event.reason === 'left') continue;
      const { id } = event.member;
      for (const stream of this.#underWay.get(id) ?? []) {
        stream.destroy(new MemberGoneError(id, 'http'));
      }
    }
  }
}

/** Sends a request on, and its answer back. */
function forward(
  request: IncomingMessage,
  response: ServerResponse,
  upstream: ClientRequest,
): void {
  upstream.once('response', (answer) => {
    const { 'transfer-encoding': _own, ...headers } = endToEnd(answer.headersDistinct);
    response.writeHead(answer.statusCode ?? 502, answer.statusMessage, headers);
    pipeline(answer, response, () => {});
  });
  upstream.on('error', () => refuse(response));
  response.once('close', () => upstream.destroy());
  // The client may have gone away while we connected.
  if (response.destroyed) upstream.destroy();
  else request.pipe(readingFirst()).pipe(upstream);
  // When the owner answers early, nobody wants the rest. The next request on this connection comes after it.
  upstream.once('close', () => request.unpipe().resume());
}

/**
 * Lets Node.js read what has arrived before it writes more. An owner that refuses a large body answers early and closes the
 * connection. Then the next write fails, and an answer that was not read yet is lost.
 */
function readingFirst(): Transform {
  return new Transform({ transform: (chunk, _encoding, done) => setImmediate(done, null, chunk) });
}

/** Says that the owner has not answered. If its answer breaks off, `forward` cuts the connection instead. */
function refuse(response: ServerResponse): void {
  if (!response.headersSent)
    response.writeHead(502, { 'content-type': 'text/plain' }).end('The owner is gone\n');
}

/** Whether a connection comes about. */
function isConnected(stream: ClientRequest | Socket): Promise<boolean> {
  return new Promise((resolve) => {
    const onSocket = (socket: Socket): void => {
      if (socket.connecting) socket.once('connect', () => resolve(true));
      else resolve(true);
    };
    // Stays: an error that comes between connecting and forwarding must not end the process.
    stream.on('error', () => resolve(false));
    if ('connecting' in stream) onSocket(stream);
    else stream.once('socket', onSocket);
  });
}

/** The head of a request as it came, with our mark. */
function headOf(request: IncomingMessage, self: string): string {
  const { method = 'GET', rawHeaders } = request;
  const lines = [`${method} ${urlOf(request)} HTTP/1.1`];
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = rawHeaders[at] ?? '';
    if (name.toLowerCase() !== 'x-forwarded-for') lines.push(`${name}: ${rawHeaders[at + 1]}`);
  }
  lines.push(`X-Forwarded-For: ${forwardedFor(request)}`, `${MARK}: ${self}`);
  return `${lines.join('\r\n')}\r\n\r\n`;
}

/** Express cuts the path at which a middleware is mounted off `url`. */
function urlOf(request: IncomingMessage): string {
  const original = 'originalUrl' in request ? request.originalUrl : undefined;
  return typeof original === 'string' ? original : (request.url ?? '/');
}

function forwardedFor({ headersDistinct, socket }: IncomingMessage): string {
  return [...(headersDistinct['x-forwarded-for'] ?? []), socket.remoteAddress ?? ''].join(', ');
}

function endToEnd(headers: NodeJS.Dict<string[]>): Record<string, string | string[]> {
  const kept: Record<string, string | string[]> = {};
  for (const [name, values = []] of Object.entries(headers)) {
    const [first, ...more] = values;
    // Node.js wants the host as a string.
    if (first !== undefined && !OWN_HEADERS.has(name))
      kept[name] = more.length > 0 ? values : first;
  }
  return kept;
}

function portInMeta({ meta: { http } }: ClusterMember): number | undefined {
  return typeof http === 'number' ? http : undefined;
}
