import type { ConnectionOptions, Server, TLSSocket } from 'node:tls';
import type { TlsHandshakeError } from '../errors.ts';
import type { Address } from '../transport.ts';

/** Takes an established connection, and closes it later if its peer's certificate is no longer trusted. */
export type Supervisor = (socket: TLSSocket) => void;

/** How connections are secured: by certificate files, or by a shared secret. */
export interface Security extends Disposable {
  /** Whether peers may connect without TLS. */
  readonly acceptsPlaintext: boolean;
  /** Whether peers may connect without credentials. */
  readonly admitsStrangers: boolean;
  /** A server that does not listen. It takes sockets through its `connection` event. */
  createServer(): Server;
  /** How to dial a member. Undefined: without TLS. */
  connectOptions(to: Address): ConnectionOptions | undefined;
  /** Why a client is refused although its handshake succeeded. Undefined if it is accepted. */
  refusalOf(socket: TLSSocket): Error | undefined;
  /** To be called as a handshake begins, since the CAs that it is verified with may change before it ends. */
  supervisor(remote: Address, role: 'client' | 'server'): Supervisor;
  /** Turns a handshake failure into advice. `refusal` is the socket's `authorizationError`. */
  explain(cause: Error, refusal?: unknown): TlsHandshakeError;
}
