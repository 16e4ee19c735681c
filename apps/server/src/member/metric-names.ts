import { type Registerer, withMetricPrefix } from '@ml/metrics';

/**
 * Puts the namespace before the names of metrics: `ring_members` becomes `pyroscope_ring_members`. Names that start with
 * `memberlist_` or `ml_` stay. An empty namespace changes nothing. S-7
 */
export function withNamespace(metrics: Registerer, namespace: string): Registerer {
  return prefixed(metrics, namespace, /^(?!memberlist_|ml_)/);
}

/** Puts a prefix before the names that have `pyroscope_` since Pyroscope v1.19.0. S-7 */
export function withMemberlistPrefix(metrics: Registerer, prefix = ''): Registerer {
  return prefixed(
    metrics,
    prefix.replace(/_$/, ''),
    /^memberlist_(client_(?!zone_aware_)|tcp_transport_)/,
  );
}

function prefixed(metrics: Registerer, prefix: string, names: RegExp): Registerer {
  if (prefix === '') return metrics;
  const inside = withMetricPrefix(metrics, `${prefix}_`);
  const of = (name: string): Registerer => (names.test(name) ? inside : metrics);
  return {
    counter: (spec) => of(spec.name).counter(spec),
    gauge: (spec) => of(spec.name).gauge(spec),
    histogram: (spec) => of(spec.name).histogram(spec),
  };
}
