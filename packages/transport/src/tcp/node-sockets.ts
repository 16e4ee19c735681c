import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { listen } from './node-listener.ts';
import type { Security } from './node-security.ts';
import { NodeTcpSocket } from './node-socket.ts';
import type { TcpSockets } from './sockets.ts';

/** With TLS, how long to wait for the receiver of a packet to close the connection. See packet-sender.ts. */
const TLS_LINGER_MS = 1000;
/** Shorter than the idle timeouts of cloud NAT gateways and load balancers, which begin at 4 minutes. */
const KEEPALIVE_MS = 200_000;

/** The sockets of the operating system. Closing them disposes `security`. */
export function nodeSockets(security: Security | undefined): TcpSockets {
  return {
    lingerMs: security === undefined ? 0 : TLS_LINGER_MS,
    listen: (at, events) => listen(at, events, security),
    dial: (to, isPlain) => {
      const options = { host: to.host, port: to.port, noDelay: true, allowHalfOpen: true };
      const tls = isPlain ? undefined : security?.connectOptions(to);
      if (security === undefined || tls === undefined) {
        return new NodeTcpSocket(connect(options).setKeepAlive(true, KEEPALIVE_MS), to, {});
      }
      const socket = connectTls({ ...options, ...tls }).setKeepAlive(true, KEEPALIVE_MS);
      // tls.connect() ignores the option. With Nagle's algorithm, a request can wait 40 ms for a delayed ACK.
      socket.setNoDelay(true);
      const supervise = security.supervisor(to, 'client');
      socket.once('secureConnect', () => supervise(socket));
      return new NodeTcpSocket(socket, to, { security });
    },
    close: () => security?.[Symbol.dispose](),
  };
}
