import { encodeStreamMessage, labelHeader, MESSAGE_CODE } from '@ml/gossip/wire';
import type { Address } from '@ml/transport';
import { QUESTION } from '../member/question.ts';

/** Opens a connection, writes the bytes, and resolves to the first bytes of the answer; to none on a timeout. */
export type Probe = (to: Address, bytes: Uint8Array) => Promise<Uint8Array>;

/** What listens at a port that does not answer as a member should. */
export type Service = 'http' | 'tls' | 'plainGossip' | 'foreign' | 'silent';

const HTTP_REQUEST = new TextEncoder().encode('GET / HTTP/1.0\r\n\r\n');
/** What a gossip port of ml-server answers to an HTTP request. */
const GOSSIP_PORT = /gossip port/;

/** A TLS 1.2 greeting with one cipher. Every TLS server answers it, be it with an alert. */
const CLIENT_HELLO = Uint8Array.from([
  ...[0x16, 3, 1, 0, 45, 1, 0, 0, 41, 3, 3],
  ...new Array<number>(32).fill(7),
  ...[0, 0, 2, 0xc0, 0x2f, 1, 0],
]);

const GOSSIP_TYPES: readonly number[] = [
  MESSAGE_CODE.pushPull,
  MESSAGE_CODE.compress,
  MESSAGE_CODE.encrypt,
  MESSAGE_CODE.error,
];

/** What the first bytes of an answer say. Undefined: they are none, or say nothing. */
export function serviceOf(answer: Uint8Array): Service | undefined {
  const text = String.fromCharCode(...answer.subarray(0, 512));
  if ((answer[0] === 0x15 || answer[0] === 0x16) && answer[1] === 3) return 'tls';
  if (text.startsWith('HTTP/')) return GOSSIP_PORT.test(text) ? 'silent' : 'http';
  // An encrypted error message, whose length has a zero as its first byte.
  if (answer[0] === MESSAGE_CODE.encrypt && answer[1] === 0) return 'plainGossip';
  return answer.length === 0 ? undefined : 'foreign';
}

/** Greets a port in several protocols until it answers one. */
export async function identify(probe: Probe, to: Address, label: string): Promise<Service> {
  // HTTP comes first: a port for HTTPS answers that in plain text, too.
  const http = serviceOf(await probe(to, HTTP_REQUEST));
  if (http !== undefined) return http;
  if (serviceOf(await probe(to, CLIENT_HELLO)) === 'tls') return 'tls';
  // On HashiCorp's network a stream has no first byte, and only one with the right label is answered.
  const question = encodeStreamMessage(QUESTION, { compress: false });
  for (const guess of new Set([label, ''])) {
    const [type] = await probe(to, Uint8Array.of(...labelHeader(guess), ...question));
    if (type !== undefined && GOSSIP_TYPES.includes(type)) return 'plainGossip';
  }
  return 'silent';
}
