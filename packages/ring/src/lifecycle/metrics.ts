import {
  type Counter,
  type Gauge,
  noMetrics,
  type Registerer,
  withMetricPrefix,
} from '@ml/metrics';
import type { CommonLifecyclerOptions } from './types.ts';

/** What the metrics of an instance read at the scrape. */
interface InstanceFigures {
  readonly readOnly: () => boolean;
  /** Ends the updates of the metrics. */
  readonly signal: AbortSignal;
}

/** Registers the metrics of a classic lifecycler. */
export function classicMetrics(
  options: CommonLifecyclerOptions,
  figures: InstanceFigures,
): { readonly heartbeats: Counter } {
  const metrics = instanceMetrics(options, figures);
  return {
    heartbeats: metrics.counter({
      name: 'member_consul_heartbeats_total',
      help: 'Heartbeats that the lifecycler tried to write. The name comes from dskit, and applies to any store.',
    }),
  };
}

/** Metrics of a basic lifecycler. */
export interface BasicMetrics {
  readonly heartbeats: Counter;
  readonly tokensOwned: Gauge;
  readonly tokensToOwn: Gauge;
}

/** Registers the metrics of a basic lifecycler. */
export function basicMetrics(
  options: CommonLifecyclerOptions,
  figures: InstanceFigures,
): BasicMetrics {
  const metrics = instanceMetrics(options, figures);
  return {
    heartbeats: metrics.counter({
      name: 'ring_member_heartbeats_total',
      help: 'Heartbeats that the lifecycler wrote.',
    }),
    tokensOwned: metrics.gauge({
      name: 'ring_member_tokens_owned',
      help: 'Tokens that the instance holds in the ring.',
    }),
    tokensToOwn: metrics.gauge({
      name: 'ring_member_tokens_to_own',
      help: 'Tokens that the instance is configured to hold.',
    }),
  };
}

/** Registers what both lifecyclers show. Further metrics get the name of the ring as a label. */
function instanceMetrics(options: CommonLifecyclerOptions, figures: InstanceFigures): Registerer {
  const metrics = withMetricPrefix(options.metrics ?? noMetrics, '', { name: options.name });
  metrics.gauge({
    name: 'lifecycler_read_only',
    aggregator: 'max',
    help: 'Whether the instance is read-only: 1 if so, else 0.',
    signal: figures.signal,
    collect: (gauge) => gauge.set(figures.readOnly() ? 1 : 0),
  });
  return metrics;
}
