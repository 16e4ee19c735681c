/** A protocol that others speak on the gossip port by mistake. */
export type ForeignProtocol = 'http' | 'tls' | 'proxy' | 'ssh' | 'memberlist' | 'unknown';

const HTTP = /^((GET|HEAD|POST|PUT|DELETE|OPTIONS|PATCH|TRACE|CONNECT) |PRI \* HTTP\/2)/;
const PROXY = /^(PROXY |\r\n\r\n\0\r\nQUIT\n)/;
/** First bytes of memberlist's own streams: push/pull, user message, compressed, encrypted, labelled. */
const MEMBERLIST_TYPES = [6, 8, 9, 10, 0xf4];

/** Guesses the protocol from the first bytes of a connection. Good enough for a hint in the log. */
export function guessProtocol(bytes: Uint8Array): ForeignProtocol {
  const text = String.fromCharCode(...bytes.subarray(0, 16));
  const [first = 0, second = 3] = bytes;
  if (HTTP.test(text)) return 'http';
  if (first === 0x16 && second === 3) return 'tls';
  if (PROXY.test(text)) return 'proxy';
  if (text.startsWith('SSH-')) return 'ssh';
  return MEMBERLIST_TYPES.includes(first) ? 'memberlist' : 'unknown';
}

/** For each protocol, a hint for the log that tells the operator what to do. */
export const FOREIGN_HINTS: Readonly<Record<ForeignProtocol, string>> = {
  http: 'an HTTP request on the gossip port: point the scrape configuration or health check to the HTTP port, which has metrics and status pages',
  tls: 'a TLS handshake on a gossip port without TLS: use TLS on all members or on none. A secret turns TLS on too: give this member the secret',
  proxy:
    'a PROXY protocol header on the gossip port: turn it off in the load balancer, or let members connect to each other directly',
  ssh: 'an SSH client on the gossip port',
  memberlist:
    "probably a memberlist on HashiCorp's network (UDP and TCP), while this member is on dskit's (TCP only): all members of a cluster need the same network",
  unknown: 'neither a packet nor a stream of the gossip protocol',
};

const HTTP_BODY = 'This is the gossip port. Metrics and status pages are on the HTTP port.\n';

/**
 * A joining member whose connections are refused sends these bytes to find out whether the seed is a member. Members
 * take them for an HTTP request and send {@link HTTP_ANSWER}. The NUL byte makes the request invalid HTTP, so that an
 * HTTP proxy does not forward it and rewrite the member's answer. T-25
 */
export const MEMBER_PROBE: Uint8Array = new TextEncoder().encode('OPTIONS \0\r\n\r\n');

/** The answer to an HTTP request on the gossip port. Newcomers recognise a member by these bytes, so they must not change. */
export const HTTP_ANSWER: Uint8Array = new TextEncoder().encode(
  [
    'HTTP/1.1 400 Bad Request',
    'Content-Type: text/plain; charset=utf-8',
    `Content-Length: ${HTTP_BODY.length}`,
    'Connection: close',
    '',
    HTTP_BODY,
  ].join('\r\n'),
);
