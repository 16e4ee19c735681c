import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { nodeRuntime } from '@ml/runtime/node';
import { formatAddress } from '../address.ts';
import type { Security } from '../tls/node-security.ts';
import { TlsSessions } from '../tls/node-tls-sessions.ts';
import { listen } from './node-listener.ts';
import { NodeTcpSocket } from './node-socket.ts';
import type { TcpSockets } from './sockets.ts';

/** With TLS, how long to wait for the receiver of a packet to close the connection. See packet-sender.ts. */
const TLS_LINGER_MS = 1000;
/**
 * The idle time before a TCP keep-alive probe. It is shorter than the idle timeouts of cloud NAT gateways and load
 * balancers, which begin at 4 minutes.
 */
const KEEPALIVE_MS = 200_000;

/** The sockets of the operating system. Closing them disposes `security`. */
export function nodeSockets(security: Security | undefined): TcpSockets {
  // Real sockets run on real time, whatever runtime the transport has. Nothing here is random.
  const { clock, timers } = nodeRuntime({ seed: 0 });
  const sessions = new TlsSessions(clock);
  return {
    lingerMs: security === undefined ? 0 : TLS_LINGER_MS,
    listen: (at, events) => listen(at, events, { security, timers }),
    dial: (to, use) => {
      const { host, port } = to;
      const tls = use === 'probe' ? undefined : security?.connectOptions(to);
      if (security === undefined || tls === undefined) {
        const socket = connect({ host, port, allowHalfOpen: true });
        // A packet is a single write, so it needs neither TCP_NODELAY nor keep-alive.
        if (use !== 'packet') socket.setNoDelay(true).setKeepAlive(true, KEEPALIVE_MS);
        return new NodeTcpSocket(socket, to, {});
      }
      const options = { host, port, allowHalfOpen: true, ...tls };
      // Only packets resume TLS sessions. A resumed connection lacks the peer's certificate chain, which is needed to
      // verify a long-lived connection again when the CAs change.
      const socket =
        use === 'packet'
          ? sessions.connect(formatAddress(to), options)
          : connectTls(options).setKeepAlive(true, KEEPALIVE_MS);
      // With Nagle's algorithm, a request can wait 40 ms for a delayed ACK.
      socket.setNoDelay(true);
      const supervise = security.supervisor(to, 'client');
      socket.once('secureConnect', () => supervise(socket));
      return new NodeTcpSocket(socket, to, { security });
    },
    close: () => security?.[Symbol.dispose](),
  };
}
