import { collectDefaultMetrics, Gauge, type Registry } from 'prom-client';

/** prom-client's default of 10 ms wakes the process a hundred times a second, which costs half as much as its gossip. */
const SAMPLING_INTERVAL_MS = 200;

/** Registers prom-client's metrics of the process. */
export function registerProcessMetrics(registry: Registry): void {
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: SAMPLING_INTERVAL_MS });
  // Node's samples include their interval, which would look like constant lag.
  for (const statistic of ['min', 'max', 'mean', 'p50', 'p90', 'p99']) {
    const gauge = registry.getSingleMetric(`nodejs_eventloop_lag_${statistic}_seconds`);
    if (!(gauge instanceof Gauge)) continue;
    const set = gauge.set.bind(gauge);
    gauge.set = (_labels: unknown, seconds: number = 0): void =>
      set(Math.max(0, seconds - SAMPLING_INTERVAL_MS / 1000) || 0);
  }
}
