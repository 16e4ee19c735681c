import { type Counter, type Gauge, type Registerer, withMetricPrefix } from '@ml/metrics';
import { onAbort } from '@ml/runtime/internal';

/** The counters of a {@link DnsProvider}. They have the names of dskit, without its prefix and its label `name`. D-11 */
export interface DnsMetrics {
  readonly lookups: Counter;
  readonly failures: Counter;
}

/**
 * Registers the metrics. `results` sets the gauge at each scrape until the signal aborts. The abort also removes the
 * gauge's series.
 */
export function registerDnsMetrics(
  registerer: Registerer,
  results: (gauge: Gauge<'addr'>) => void,
  signal: AbortSignal | undefined,
): DnsMetrics {
  // The empty prefix changes no name. The wrapper is used because its `reset` deletes only the series that were made
  // through it. Without it, each provider would delete the series of the others.
  const gauge = withMetricPrefix(registerer, '').gauge({
    name: 'dns_provider_results',
    aggregator: 'max',
    help: 'Addresses of each entry: those of its last lookup, or earlier ones that are kept.',
    labels: ['addr'],
    collect: results,
    ...(signal && { signal }),
  });
  onAbort(signal, () => gauge.reset());
  return {
    lookups: registerer.counter({
      name: 'dns_lookups_total',
      help: 'Lookups of entries with a DNS discovery prefix.',
    }),
    failures: registerer.counter({
      name: 'dns_failures_total',
      help: 'Lookups that failed. The last addresses stay in use.',
    }),
  };
}
