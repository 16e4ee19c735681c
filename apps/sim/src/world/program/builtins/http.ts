import realHttp from 'node:http';
import type { Duplex } from 'node:stream';
import { urlToHttpOptions } from 'node:url';
import { brotliDecompressSync, gunzipSync, inflateSync } from 'node:zlib';
import { isRecord } from '@ml/runtime';
import { realm } from '../node-realm.ts';
import { callbackOf, type Exports, type Host } from './host.ts';
import { makeServer } from './net.ts';
import { refusal } from './refusal.ts';
import { type ConnectOptions, SimSocket } from './socket.ts';

/** Opens the connection for a request. */
export type Connect = (options: ConnectOptions) => Duplex;

const { Date: RealDate } = realm;
const WITHOUT_BODY = [204, 205, 304];
const DECODERS = new Map<string, (bytes: Buffer) => Buffer>([
  ['gzip', gunzipSync],
  ['deflate', inflateSync],
  ['br', brotliDecompressSync],
]);

/** Node's own HTTP client and server, on simulated sockets. */
export function httpModule(host: Host): Exports {
  class Server extends realHttp.Server {
    constructor(...args: unknown[]) {
      super(isRecord(args[0]) ? args[0] : {}, callbackOf(args));
      // Node would start a real timer here.
      this.removeAllListeners('listening');
      const sockets = makeServer(this, host, { allowHalfOpen: true, speaksHttp: true });
      // Node takes the parser off an upgraded socket, and the message off one whose response is sent.
      const close = (all: boolean) => (): void => {
        for (const socket of sockets) {
          const isIdle = !Reflect.get(socket, '_httpMessage');
          if (Reflect.get(socket, 'parser') && (all || isIdle)) socket.destroy();
        }
      };
      this.closeAllConnections = close(true);
      this.closeIdleConnections = close(false);
    }

    override emit(event: string, ...args: unknown[]): boolean {
      const [, response] = args;
      if (event === 'request' && response instanceof realHttp.ServerResponse) {
        response.setHeader('Date', new RealDate(host.owner.unixMs()).toUTCString());
      }
      return super.emit(event, ...args);
    }
  }
  class Agent extends realHttp.Agent {
    override createConnection(options: ConnectOptions): Duplex {
      return connectFrom(host)(options);
    }
  }
  const globalAgent = new Agent({ keepAlive: true, timeout: 5000 });
  const request = (...args: unknown[]): realHttp.ClientRequest => {
    const [url] = args;
    const isUrl = typeof url === 'string' || url instanceof URL;
    const options: realHttp.RequestOptions = {
      ...(isUrl && urlToHttpOptions(new URL(url))),
      ...args.slice(isUrl ? 1 : 0).find(isRecord),
    };
    if (options.agent === false) options.agent = new Agent();
    else if (options.createConnection === undefined) options.agent ??= globalAgent;
    return realHttp.request(options, callbackOf(args));
  };
  const { METHODS, STATUS_CODES, IncomingMessage, OutgoingMessage, ServerResponse } = realHttp;
  const { maxHeaderSize, validateHeaderName, validateHeaderValue } = realHttp;
  return {
    ...{ METHODS, STATUS_CODES, IncomingMessage, OutgoingMessage, ServerResponse },
    ...{ maxHeaderSize, validateHeaderName, validateHeaderValue },
    Server,
    Agent,
    globalAgent,
    request,
    ClientRequest: new Proxy(realHttp.ClientRequest, { construct: (_, args) => request(...args) }),
    get: (...args: unknown[]) => request(...args).end(),
    createServer: (...args: unknown[]) => new Server(...args),
  };
}

/** The global `fetch` of a process. */
export function fetchOf(host: Host): typeof fetch {
  return async (input, init) => {
    const request = new realm.Request(input, init);
    if (!request.url.startsWith('http:')) {
      throw refusal(host, 'fetch', `fetch() of ${new URL(request.url).origin}`);
    }
    return await exchange(request, connectFrom(host), init?.signal ?? request.signal);
  };
}

/** Sends a request over a connection of its own. Resolves when the whole response has arrived; follows no redirect. */
export async function exchange(
  request: Request,
  connect: Connect,
  signal: AbortSignal,
): Promise<Response> {
  const body = request.body === null ? undefined : Buffer.from(await request.arrayBuffer());
  const headers = { 'accept-encoding': 'gzip, deflate', ...Object.fromEntries(request.headers) };
  try {
    const response = await new Promise<realHttp.IncomingMessage>((resolve, reject) => {
      // Node's types want a net.Socket, but its documentation allows any Duplex.
      const createConnection = connect as unknown as realHttp.RequestOptions['createConnection'];
      const options = { method: request.method, headers, createConnection, signal };
      realHttp.request(request.url, options, resolve).on('error', reject).end(body);
    });
    const bytes = decoded(
      Buffer.concat(await response.toArray()),
      response.headers['content-encoding'],
    );
    const { statusCode: status = 0, statusMessage: statusText = '', headersDistinct } = response;
    return new realm.Response(WITHOUT_BODY.includes(status) ? null : bytes, {
      status,
      statusText,
      headers: Object.entries(headersDistinct).flatMap(([name, values = []]) =>
        values.map((value) => [name, value]),
      ),
    });
  } catch (cause) {
    throw signal.aborted ? signal.reason : new realm.TypeError('fetch failed', { cause });
  }
}

/** Decompresses a body by its Content-Encoding. As in `fetch`, an unknown encoding leaves the body unchanged. */
function decoded(body: Buffer, codings = ''): Buffer {
  const decoders = codings.split(',').map((coding) => DECODERS.get(coding.trim().toLowerCase()));
  if (body.length === 0 || !decoders.every((decode) => decode !== undefined)) return body;
  return decoders.reduceRight((bytes, decode) => decode(bytes), body);
}

function connectFrom(host: Host): Connect {
  // The `path` of an HTTP request is not that of a Unix socket.
  return (options) => new SimSocket(host).connect({ ...options, path: null });
}
