import type { Counter, Registerer } from '@ml/metrics';

/** What is counted about messages between members. */
export interface MessageMetrics {
  readonly sent: Counter;
  readonly received: Counter;
  readonly dropped: Counter;
}

/** Registers the metrics. `waitingBytes` is read at each scrape until the signal aborts. */
export function messageMetrics(
  metrics: Registerer,
  waitingBytes: () => number,
  signal: AbortSignal,
): MessageMetrics {
  metrics.gauge({
    name: 'ml_cluster_messages_waiting_bytes',
    help: 'Bytes of messages that are queued for other members or not acknowledged yet.',
    collect: (gauge) => gauge.set(waitingBytes()),
    signal,
  });
  return {
    sent: metrics.counter({
      name: 'ml_cluster_messages_sent_total',
      help: 'Messages, requests and responses sent to other members.',
    }),
    received: metrics.counter({
      name: 'ml_cluster_messages_received_total',
      help: 'Messages, requests and responses received from other members.',
    }),
    dropped: metrics.counter({
      name: 'ml_cluster_messages_dropped_total',
      help: 'Messages, requests and responses that did not fit into the queue for their member, or were still queued when it was gone.',
    }),
  };
}
