import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import type { Clock } from '@ml/runtime';
import { BoundedMap } from '@ml/runtime/internal';

/**
 * How long a session may be resumed. A resumed handshake checks no certificates, so an expired certificate is noticed
 * after this time at the latest.
 */
const LIFETIME_MS = 600_000;
const MAX_SESSIONS = 2048;

interface Session {
  readonly ticket: Buffer;
  readonly expiresAt: number;
  /**
   * The secure context in which the session was created. Each change of our certificate or CAs makes a new context, and
   * a session is resumed only in its own. Resuming checks no certificates, so otherwise a peer could stay trusted after
   * its CA was removed.
   */
  readonly context: ConnectionOptions['secureContext'];
}

/** Resumes TLS sessions, which spares both sides the signatures. T-55 */
export class TlsSessions {
  readonly #clock: Clock;
  readonly #sessions = new BoundedMap<string, Session>(MAX_SESSIONS);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  connect(peer: string, options: ConnectionOptions): TLSSocket {
    const now = this.#clock.now();
    const { secureContext: context } = options;
    const known = this.#sessions.get(peer);
    if (known === undefined || known.context !== context || now >= known.expiresAt) {
      // Node.js reports a session only after it has verified the peer.
      return connect(options).once('session', (ticket) =>
        this.#sessions.set(peer, { ticket, context, expiresAt: now + LIFETIME_MS }),
      );
    }
    const socket = connect({ session: known.ticket, ...options });
    const forget = (): void => void this.#sessions.delete(peer);
    return socket.once('error', forget).once('secureConnect', () => {
      if (!socket.isSessionReused()) forget();
    });
  }
}
