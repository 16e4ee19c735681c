import type { FullRegisterer } from './registerer.ts';
import { type PromRegistry, registererOf } from './registry.ts';

/** A page of metrics in the text format that Prometheus scrapes. */
export interface Exposition {
  readonly contentType: string;
  readonly body: string;
}

/** All metrics of a prom-client registry as text. Calls `collect` of all gauges first. */
export async function exposition(registry: {
  readonly contentType: string;
  metrics(): Promise<string>;
}): Promise<Exposition> {
  return { contentType: registry.contentType, body: await registry.metrics() };
}

/**
 * A registerer that keeps its metrics in a registry of prom-client or `@prometheus-io/client`.
 * All registerers of one registry share their metrics.
 * Besides the errors of every registerer, it throws a `MetricError` for a name that the program has
 * registered with prom-client directly.
 */
export function promRegisterer(registry: PromRegistry): FullRegisterer {
  // The cast is safe: given a registry, `registererOf()` always returns one of this package's registerers.
  return registererOf(registry) as FullRegisterer;
}
