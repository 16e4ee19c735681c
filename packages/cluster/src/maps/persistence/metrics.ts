import type { FeatureContext } from '../../peers/context.ts';
import type { Writer } from './writer.ts';

export function registerStoreMetrics({ metrics, signal }: FeatureContext, writer: Writer): void {
  const gauges: readonly (readonly [name: string, help: string, read: () => number])[] = [
    ['up', '0 if the last query to the store of maps has failed.', () => Number(!writer.failure)],
    ['lag_seconds', 'How long the oldest unsaved write has waited.', () => writer.lagMs / 1000],
    ['unsaved_items', 'Map writes that this member has yet to save.', () => writer.queue.size],
  ];
  for (const [name, help, read] of gauges) {
    metrics.gauge({
      name: `ml_cluster_persist_${name}`,
      help,
      aggregator: name === 'up' ? 'min' : 'max',
      signal,
      collect: (gauge) => gauge.set(read()),
    });
  }
}
