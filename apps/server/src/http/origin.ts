import { parseIp } from '@ml/transport/internal';
import { rememberLast } from './remember-last.ts';

/** The headers in which a browser says what page sent a request. */
export interface OriginHeaders {
  readonly host?: string | undefined;
  readonly origin?: string | undefined;
  readonly 'sec-fetch-site'?: string | string[] | undefined;
}

/**
 * Why a request that changes something is refused; `undefined` if it is allowed. A page of another site must not be able
 * to change this node through the browser of a visitor. Other clients than browsers send none of the headers, and are
 * allowed. S-34
 */
export function crossOriginReason(headers: OriginHeaders): string | undefined {
  const site = headers['sec-fetch-site'];
  if (site === 'same-origin' || site === 'none') return undefined;
  if (site !== undefined) return `this request was sent by a page of another origin (${site})`;
  if (headers.origin === undefined) return undefined;
  const from = originHost(headers.origin);
  if (from !== undefined && from === headers.host?.toLowerCase()) return undefined;
  return `this request was sent by a page of ${JSON.stringify(headers.origin)}, not of ${JSON.stringify(headers.host ?? '')}; a reverse proxy must pass the Host header on with its port, in nginx with proxy_set_header Host $http_host`;
}

/**
 * Why a request is refused for its Host header; `undefined` if it is allowed. A page whose own
 * name leads to this node counts as the same origin for a browser, so only the name distinguishes it from our pages. `allowed`
 * are names; a `*` at the start or the end stands for any text. S-43
 */
export function unknownHostReason(
  host: string | undefined,
  allowed: readonly string[],
): string | undefined {
  const name = hostNameOf(host ?? '');
  if (name === undefined) return undefined;
  const matches = (entry: string): boolean => {
    const fixed = entry.replace(/^\*|\*$/g, '');
    if (entry.endsWith('*'))
      return entry.startsWith('*') ? name.includes(fixed) : name.startsWith(fixed);
    return entry.startsWith('*') ? name.endsWith(fixed) : name === entry;
  };
  if (name !== '' && allowed.some((entry) => matches(entry.toLowerCase()))) return undefined;
  return `this request was sent to the host ${JSON.stringify(host ?? '')}, which is not known as a name of this node: use its IP, or add the name to -server.allowed-hosts`;
}

/** The name in a Host header; empty if it is malformed. Undefined for `localhost` and IPs, which no page can take over. */
const hostNameOf = rememberLast((host): string | undefined => {
  const url = `http://${host}`;
  const name = URL.canParse(url) ? new URL(url).hostname.replace(/\.$/, '') : '';
  return name === 'localhost' || parseIp(name.replace(/^\[(.*)\]$/, '$1')) ? undefined : name;
});

function originHost(origin: string): string | undefined {
  return URL.canParse(origin) ? new URL(origin).host.toLowerCase() : undefined;
}
