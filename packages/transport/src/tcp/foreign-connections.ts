import type { Runtime, Timers } from '@ml/runtime';
import { LimitedLog } from '@ml/runtime/internal';
import { sameBytes } from '@ml/wire/internal';
import { formatAddress } from '../address.ts';
import { FOREIGN_HINTS, guessProtocol, HTTP_ANSWER, MEMBER_PROBE } from './foreign-protocol.ts';
import type { TcpTransportMetrics } from './metrics.ts';
import type { SocketEvents, TcpSocket } from './sockets.ts';

/** How long a client may take to read the answer to an HTTP request. */
const HTTP_ANSWER_LIMIT_MS = 1000;
/** Each remote and protocol is logged once in this time. */
const LOG_INTERVAL_MS = 3_600_000;
const PROBE_HINT =
  'a newcomer checks why this member has refused it: give all members the same secret, label and TLS settings';

/** Turns away port scanners, health checks and others that speak another protocol. T-25 */
export class ForeignConnections {
  readonly #timers: Timers;
  readonly #metrics: TcpTransportMetrics;
  readonly #log: LimitedLog;

  constructor(runtime: Runtime, metrics: TcpTransportMetrics) {
    this.#timers = runtime.timers;
    this.#metrics = metrics;
    this.#log = new LimitedLog(runtime, { intervalMs: LOG_INTERVAL_MS });
  }

  /**
   * Logs and closes a connection that speaks another protocol. An HTTP request gets an answer first, since it is
   * usually a scrape of the wrong port.
   */
  refuse(socket: TcpSocket, first: Uint8Array, onClose: SocketEvents['onClose']): void {
    const { remote } = socket;
    const protocol = guessProtocol(first);
    const firstBytes = Array.from(first.subarray(0, 8), (byte) =>
      byte.toString(16).padStart(2, '0'),
    ).join(' ');
    const hint = sameBytes(first, MEMBER_PROBE) ? PROBE_HINT : FOREIGN_HINTS[protocol];
    this.#metrics.unknownConnections.inc();
    this.#log.error(
      { remote: formatAddress(remote), protocol, firstBytes, hint },
      'unknown connection',
      `${remote.host} ${protocol}`,
    );
    if (protocol !== 'http') {
      socket.destroy();
      return;
    }
    const limit = this.#timers.after(HTTP_ANSWER_LIMIT_MS, () => socket.destroy());
    socket.attach({
      onEnd: () => socket.destroy(),
      onClose: (failure) => {
        limit[Symbol.dispose]();
        onClose(failure);
      },
    });
    socket.write(HTTP_ANSWER, () => {});
    socket.end(() => {});
  }
}
