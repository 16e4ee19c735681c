import realHttp from 'node:http';
import { type Duplex, pipeline, Readable } from 'node:stream';
import { type Global, moveToRealm } from '../node-context.ts';
import { realm } from '../node-realm.ts';
import { observeRequest, type RequestObserver } from './fetch-diagnostics.ts';
import type { Exports, Host } from './host.ts';
import { agentClass } from './http.ts';
import { refusal } from './refusal.ts';
import { codecStream } from './zlib.ts';

/** How one HTTP request gets its connection. */
export type Route = Pick<realHttp.RequestOptions, 'agent' | 'createConnection'>;

type Body = Buffer | Readable | undefined;

const WITHOUT_BODY = [101, 204, 205, 304];
const REDIRECTS = [301, 302, 303, 307, 308];
const MAX_REDIRECTS = 20;
/** As in Node's `fetch`, an idle connection is closed after this time. */
const KEEP_ALIVE_MS = 4000;
const BODY_HEADERS = ['encoding', 'language', 'length', 'location', 'type'].map(
  (name) => `content-${name}`,
);
const CREDENTIALS = ['authorization', 'proxy-authorization', 'cookie', 'host'];
const DEFAULT_HEADERS = {
  accept: '*/*',
  'accept-language': '*',
  'sec-fetch-mode': 'cors',
  'user-agent': 'node',
  'accept-encoding': 'gzip, deflate',
};
const DECODERS: Readonly<Record<string, string>> = {
  gzip: 'Gunzip',
  'x-gzip': 'Gunzip',
  deflate: 'Inflate',
  br: 'BrotliDecompress',
};

/** The global `fetch` of a process. Node's own would use real timers and the real thread pool. */
export function fetchOf(
  host: Host,
  global: Global,
  builtin: (name: string) => Exports,
): typeof fetch {
  let agent: realHttp.Agent | undefined;
  return async function fetch(input, init) {
    const request = new realm.Request(input, init);
    if (request.url.startsWith('data:')) return await realm.fetch(request);
    if (init?.dispatcher !== undefined) {
      refusal(host, 'fetch', 'the option dispatcher of the global fetch()', 'warning');
    }
    agent ??= new (agentClass(builtin('net')))({ keepAlive: true, timeout: KEEP_ALIVE_MS });
    // A request follows its signal only while the request itself is reachable.
    const signal = init?.signal ?? (input instanceof realm.Request ? input : request).signal;
    const response = await exchange(host, request, {
      signal,
      routeTo: () => ({ agent }),
      observe: (sent) => observeRequest(builtin('diagnostics_channel'), sent),
    });
    const json = async (): Promise<unknown> =>
      moveToRealm(await realm.Response.prototype.json.call(response), global);
    return Object.defineProperty(response, 'json', { value: json, configurable: true });
  };
}

/** What {@link exchange} needs besides the request. */
export interface ExchangeOptions {
  readonly signal: AbortSignal;
  routeTo(url: URL): Route;
  /** Called before each request, whose headers it can add to. */
  observe?(sent: { url: URL; method: string; headers: Headers }): RequestObserver | undefined;
}

/** Sends a request and follows redirects as the Fetch standard says. Resolves with the headers; the body is a stream. */
export async function exchange(
  host: Host,
  request: Request,
  { signal, routeTo, observe }: ExchangeOptions,
): Promise<Response> {
  const headers = new realm.Headers({ ...DEFAULT_HEADERS, ...Object.fromEntries(request.headers) });
  let { method } = request;
  let url = new URL(request.url);
  let body = withSeededBoundary(await bodyOf(request, host), headers, host);
  for (let redirects = 0; ; redirects++) {
    if (url.protocol !== 'http:') throw refusal(host, 'fetch', `fetch() of ${url.origin}`);
    try {
      signal.throwIfAborted();
      const sent = new realm.Headers(headers);
      const observer = observe?.({ url, method, headers: sent });
      const outgoing = realHttp.request(url, {
        method,
        headers: Object.fromEntries(sent),
        ...routeTo(url),
      });
      observer?.(outgoing);
      const incoming = await send(outgoing, body, signal);
      const { statusCode: status = 0, headers: received } = incoming;
      const follows = REDIRECTS.includes(status) && request.redirect !== 'manual';
      if (!follows || received.location === undefined) {
        return responseOf(incoming, { host, url, method, signal, redirected: redirects > 0 });
      }
      incoming.on('error', () => {}).resume();
      if (request.redirect === 'error') throw new realm.Error('unexpected redirect');
      if (redirects === MAX_REDIRECTS) throw new realm.Error('redirect count exceeded');
      const next = new URL(received.location, url);
      if (next.origin !== url.origin) for (const name of CREDENTIALS) headers.delete(name);
      if (status === 303 ? method !== 'HEAD' : status <= 302 && method === 'POST') {
        [method, body] = ['GET', undefined];
        for (const name of BODY_HEADERS) headers.delete(name);
      }
      if (body instanceof Readable) throw new realm.Error('a streamed body cannot be sent again');
      url = next;
    } catch (cause) {
      throw signal.aborted ? signal.reason : new realm.TypeError('fetch failed', { cause });
    }
  }
}

/** A body that is complete within this turn of the event loop is sent with its length; any other is streamed. */
async function bodyOf(request: Request, { owner }: Host): Promise<Body> {
  if (request.body === null) return undefined;
  const reader = request.body.getReader();
  const nextTurn = new Promise<undefined>((resolve) => owner.complete(0, () => resolve(undefined)));
  const chunks: Uint8Array[] = [];
  let reading = reader.read();
  for (let read = await Promise.race([reading, nextTurn]); read !== undefined;) {
    if (read.done) return Buffer.concat(chunks);
    chunks.push(Buffer.from(read.value));
    reading = reader.read();
    read = await Promise.race([reading, nextTurn]);
  }
  async function* all(): AsyncGenerator<Uint8Array> {
    yield* chunks;
    for (let read = await reading; !read.done; read = await reader.read()) yield read.value;
  }
  return Readable.from(all());
}

/** Node draws the boundary of a `FormData` body from its own random numbers. */
function withSeededBoundary(body: Body, headers: Headers, { owner }: Host): Body {
  const type = headers.get('content-type') ?? '';
  const [boundary] = /-+formdata-undici-\d+$/.exec(type) ?? [];
  if (boundary === undefined || !Buffer.isBuffer(body)) return body;
  const seeded = boundary.replace(/\d/g, () => String(owner.random.int(10)));
  headers.set('content-type', type.replace(boundary, seeded));
  return Buffer.from(body.toString('latin1').replaceAll(boundary, seeded), 'latin1');
}

function send(
  outgoing: realHttp.ClientRequest,
  body: Body,
  signal: AbortSignal,
): Promise<realHttp.IncomingMessage> {
  const abort = (): void => void outgoing.destroy(new realm.Error('aborted'));
  signal.addEventListener('abort', abort);
  outgoing.once('close', () => signal.removeEventListener('abort', abort));
  if (body instanceof Readable) pipeline(body, outgoing, () => {});
  else outgoing.end(body);
  return new Promise((resolve, reject) => outgoing.on('response', resolve).on('error', reject));
}

function responseOf(
  incoming: realHttp.IncomingMessage,
  from: { host: Host; url: URL; method: string; signal: AbortSignal; redirected: boolean },
): Response {
  const { statusCode: status = 0, statusMessage: statusText = '', headersDistinct } = incoming;
  const hasBody = from.method !== 'HEAD' && !WITHOUT_BODY.includes(status);
  const body = hasBody ? webStream(decoded(incoming, from.host), from.signal) : null;
  if (body === null) incoming.resume();
  const headers = Object.entries(headersDistinct).flatMap(([name, values = []]) =>
    values.map((value): [string, string] => [name, value]),
  );
  return Object.defineProperties(new realm.Response(body, { status, statusText, headers }), {
    url: { value: from.url.href.replace(/#.*/, '') },
    redirected: { value: from.redirected },
    type: { value: 'basic' },
  });
}

/** Decompresses a body by its Content-Encoding. An unknown encoding leaves the body unchanged. */
function decoded(incoming: realHttp.IncomingMessage, { owner }: Host): Readable {
  const { 'content-encoding': codings = '', 'content-length': length } = incoming.headers;
  const names = codings.split(',').map((coding) => DECODERS[coding.trim().toLowerCase()]);
  if (length === '0' || !names.every((name) => name !== undefined)) return incoming;
  return names.reduceRight<Readable | Duplex>(
    (source, name) => pipeline(source, codecStream(owner, name), () => {}),
    incoming,
  );
}

function webStream(source: Readable, signal: AbortSignal): ReadableStream<Uint8Array> {
  // An error before the first read is thrown by the iterator.
  const chunks = source.on('error', () => {})[Symbol.asyncIterator]();
  return new realm.ReadableStream({
    async pull(controller) {
      try {
        const { done, value } = await chunks.next();
        if (done) controller.close();
        else controller.enqueue(new realm.Uint8Array(value));
      } catch (cause) {
        throw signal.aborted ? signal.reason : new realm.TypeError('terminated', { cause });
      }
    },
    cancel: () => void source.destroy(),
  });
}
