import type { IncomingMessage } from 'node:http';

export type Fields = Record<string, string | string[]>;

/** Fields that describe one connection or its framing (RFC 9110, 7.6.1). Each hop writes its own. */
const HOP_BY_HOP = new Set([
  'connection',
  'content-length',
  'keep-alive',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
]);
/** How a router names itself in `Via`. */
const PSEUDONYM = 'ml-router';

/** The fields of a message that are meant for its final recipient. */
export function endToEnd({ headers, rawHeaders }: IncomingMessage): Fields {
  const named = tokens(headers.connection);
  // Without a prototype, since a field can be called `__proto__`.
  const kept: Fields = Object.create(null);
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = rawHeaders[at]?.toLowerCase() ?? '';
    if (HOP_BY_HOP.has(name) || named.includes(name)) continue;
    const value = rawHeaders[at + 1] ?? '';
    const earlier = kept[name];
    kept[name] = earlier === undefined ? value : [earlier, value].flat();
  }
  return kept;
}

/**
 * The fields that delimit the body of a forwarded message. They must come last: Node re-encodes a `Content-Disposition`
 * that follows a `Content-Length`, and then rejects it unless it is ASCII.
 */
export function framing({ headers }: IncomingMessage, canChunk: boolean): Fields {
  const { 'content-length': length, 'transfer-encoding': codings, trailer } = headers;
  if (codings === undefined) return length === undefined ? {} : { 'content-length': length };
  if (!canChunk) return {};
  const others = tokens(codings).filter((coding) => coding !== 'chunked');
  return { ...(trailer && { trailer }), 'transfer-encoding': [...others, 'chunked'].join(', ') };
}

/** The end-to-end fields of a request, with what a gateway adds. */
export function forwardedFields(request: IncomingMessage): Fields {
  const { headers, socket, httpVersion } = request;
  const fields = endToEnd(request);
  // The server has already answered an `Expect`.
  if (headers.expect !== undefined) delete fields['expect'];
  if (headers.host !== undefined) fields['host'] = headers.host;
  fields['x-forwarded-for'] = append(headers['x-forwarded-for'], socket.remoteAddress);
  fields['via'] = append(headers.via, `${httpVersion} ${PSEUDONYM}`);
  return fields;
}

/**
 * Makes a forwarded request look as it did at the member that forwarded it: takes that member's peer off the end of
 * `X-Forwarded-For`, and reports it as the socket's `remoteAddress`. Returns what resets the socket for its next request.
 */
export function restoreClient(request: IncomingMessage): () => void {
  const { socket, headers } = request;
  const hops = String(headers['x-forwarded-for'] ?? '').split(', ');
  const value = hops.pop();
  removeFields(request, 'x-forwarded-for');
  if (hops.length > 0) {
    const earlier = hops.join(', ');
    headers['x-forwarded-for'] = earlier;
    Object.assign(request.headersDistinct ?? {}, { 'x-forwarded-for': [earlier] });
    request.rawHeaders.push('x-forwarded-for', earlier);
  }
  if (value) Object.defineProperty(socket, 'remoteAddress', { value, configurable: true });
  return () => Reflect.deleteProperty(socket, 'remoteAddress');
}

export function removeFields(request: IncomingMessage, ...names: readonly string[]): void {
  // Node derives `headers` and `headersDistinct` from `rawHeaders` on first use, so edit them before `rawHeaders`.
  for (const name of names) {
    delete request.headers[name];
    delete request.headersDistinct?.[name];
  }
  request.rawHeaders = pairs(request.rawHeaders)
    .filter(([field]) => !names.includes(field.toLowerCase()))
    .flat();
}

/** How many routers a request says it has passed. */
export function hopsOf({ headers }: IncomingMessage): number {
  return tokens(headers.via).filter((hop) => hop.endsWith(` ${PSEUDONYM}`)).length;
}

export function hasBody({ headers }: IncomingMessage): boolean {
  return 'transfer-encoding' in headers || Number(headers['content-length']) > 0;
}

/** Node's flat list of raw fields as names and values. */
export function pairs(raw: readonly string[]): [string, string][] {
  return Array.from({ length: raw.length / 2 }, (_, at) => [
    raw[2 * at] ?? '',
    raw[2 * at + 1] ?? '',
  ]);
}

function append(list: string | string[] | undefined, item = ''): string {
  return list === undefined ? item : [list, item].flat().join(', ');
}

function tokens(list = ''): readonly string[] {
  return list
    .split(',')
    .map((token) => token.trim().toLowerCase())
    .filter(Boolean);
}
