import type { Counter, Registerer } from '@ml/metrics';

/** The limits that a received packet can reach. */
export type InboundLimit = 'memory' | 'timeout' | 'too_large';

/** What the TCP transport counts. */
export interface TcpTransportMetrics {
  readonly incomingStreams: Counter;
  readonly outgoingStreams: Counter;
  readonly outgoingStreamErrors: Counter;
  readonly packetsReceived: Counter;
  readonly packetsReceivedBytes: Counter;
  readonly packetsReceivedErrors: Counter;
  readonly packetsDropped: Counter;
  readonly packetsSent: Counter;
  readonly packetsSentBytes: Counter;
  readonly packetsSentErrors: Counter;
  readonly unknownConnections: Counter;
  readonly sentBytes: Counter;
  readonly receivedBytes: Counter;
  readonly digestMismatches: Counter;
  readonly handlerErrors: Counter;
  readonly acceptErrors: Counter;
  readonly acceptQueueResets: Counter;
  /** Reasons: an {@link InboundLimit}, `connections`, `streams`, `handshake` or `malformed`. */
  readonly rejected: Counter<'reason'>;
}

/** Registers the counters. Counters that also exist in dskit have the same names as there. T-30 */
export function tcpTransportMetrics(registerer: Registerer): TcpTransportMetrics {
  const dskit = (name: string, help: string): Counter =>
    registerer.counter({ name: `memberlist_tcp_transport_${name}`, help });
  const own = (name: string, help: string): Counter =>
    registerer.counter({ name: `ml_tcp_transport_${name}`, help });
  return {
    incomingStreams: dskit('incoming_streams_total', 'Streams that other members opened.'),
    outgoingStreams: dskit('outgoing_streams_total', 'Attempts to open a stream.'),
    outgoingStreamErrors: dskit(
      'outgoing_stream_errors_total',
      'Failed attempts to open a stream.',
    ),
    packetsReceived: dskit(
      'packets_received_total',
      'Packets received on a connection of their own, good or bad.',
    ),
    packetsReceivedBytes: dskit(
      'packets_received_bytes_total',
      'Payload bytes of packets received on a connection of their own.',
    ),
    packetsReceivedErrors: dskit(
      'packets_received_errors_total',
      'Received packets that were incomplete, too large, too late, or had a wrong digest.',
    ),
    packetsDropped: dskit(
      'packets_dropped_total',
      'Packets dropped because the queue was full or no writer became free in time.',
    ),
    packetsSent: dskit(
      'packets_sent_total',
      'Attempts to send a packet on a connection of its own.',
    ),
    packetsSentBytes: dskit(
      'packets_sent_bytes_total',
      'Payload bytes of attempts to send a packet on a connection of its own.',
    ),
    packetsSentErrors: dskit(
      'packets_sent_errors_total',
      'Failed attempts to send a packet on a connection of its own.',
    ),
    unknownConnections: dskit(
      'unknown_connections_total',
      'Connections that were neither a packet nor a stream.',
    ),
    sentBytes: dskit(
      'sent_bytes_total',
      'Bytes written to all connections, persistent ones included.',
    ),
    receivedBytes: dskit(
      'received_bytes_total',
      'Bytes read from all connections, persistent ones included.',
    ),
    digestMismatches: own('digest_mismatches_total', 'Received packets with a wrong digest.'),
    handlerErrors: own(
      'handler_errors_total',
      'Errors thrown by the receiver of a packet or stream.',
    ),
    acceptErrors: own(
      'accept_errors_total',
      'Connections that the operating system failed to accept.',
    ),
    acceptQueueResets: own(
      'accept_queue_resets_total',
      'Times that this process dropped the connections that it was too busy to accept.',
    ),
    rejected: registerer.counter({
      name: 'ml_tcp_transport_inbound_rejected_total',
      help: 'Inbound connections that were refused or closed, by reason.',
      labels: ['reason'],
    }),
  };
}

/** What the gauges show. */
export interface TcpTransportGauges {
  readonly inboundConnections: number;
  readonly persistentConnections: number;
  readonly openStreams: number;
  readonly busyWriters: number;
  readonly waitingPackets: number;
}

/** Registers the gauges. `read` is called at each scrape until the signal aborts. */
export function registerGauges(
  registerer: Registerer,
  read: () => TcpTransportGauges,
  signal: AbortSignal,
): void {
  const gauge = (name: keyof TcpTransportGauges, metric: string, help: string): void => {
    registerer.gauge({
      name: `ml_tcp_transport_${metric}`,
      help,
      collect: (self) => self.set(read()[name]),
      signal,
    });
  };
  gauge('inboundConnections', 'inbound_connections', 'Open connections from other members.');
  gauge(
    'persistentConnections',
    'persistent_connections',
    'Persistent connections for packets, in both directions.',
  );
  gauge('openStreams', 'open_streams', 'Open streams, in both directions.');
  gauge('busyWriters', 'busy_writers', 'Packets in flight on a connection of their own.');
  gauge('waitingPackets', 'waiting_packets', 'Packets that wait for a connection of their own.');
}
