import type { FeatureContext } from '../peers/context.ts';
import type { Feature } from '../peers/feature.ts';

/** `status()` warns at this share of what maps may take. */
const WARN_SHARE = 0.9;

/** Shows the use of the memory budget, in metrics and in `status()`. */
export function memoryReporter(context: FeatureContext): Feature {
  const { memory, metrics, signal } = context;
  metrics.gauge({
    name: 'ml_cluster_memory_bytes',
    help: 'Estimated heap of the shared state. Maps, tombstones and sharded maps are "kept"; counters and caches are "evictable".',
    labels: ['kind'],
    aggregator: 'max',
    signal,
    collect: (gauge) => {
      gauge.labels({ kind: 'kept' }).set(memory.keptBytes);
      gauge.labels({ kind: 'evictable' }).set(memory.evictableBytes);
    },
  });
  metrics
    .gauge({
      name: 'ml_cluster_memory_max_bytes',
      help: 'The option memory.maxBytes. Writes are refused when maps, tombstones and sharded maps together take 90 % of this limit, or when the heap is nearly full.',
      aggregator: 'min',
    })
    .set(memory.settings.maxBytes);
  return { problems: () => ({ memory: memoryProblem(context) }) };
}

function memoryProblem({ memory }: FeatureContext): string | undefined {
  const share = memory.keptBytes / memory.maxKeptBytes;
  if (share < WARN_SHARE) return undefined;
  return `the maps take ${Math.round(share * 100)} % of their memory, and refuse writes when it is full; delete items, or raise the heap limit`;
}
