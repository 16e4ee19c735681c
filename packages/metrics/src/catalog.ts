import type { Aggregator, GaugeSpec, Registerer } from './registerer.ts';
import { asRegisterer, type PromRegistry } from './registry.ts';

/** A metric that was registered. */
export interface CatalogEntry {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly labels: readonly string[];
  readonly help: string;
  /** Set only for a gauge that was registered with an aggregator. */
  readonly aggregator?: Aggregator;
}

/** A registerer that lists the metrics that were registered through it. */
export interface Catalog extends Registerer {
  /** One entry for each name, sorted by name. */
  entries(): readonly CatalogEntry[];
}

/** Registers everything in `metrics` and keeps a list of it, for the metrics page of the docs and for tests. */
export function catalog(metrics: Registerer | PromRegistry): Catalog {
  const inner = asRegisterer(metrics);
  const entries = new Map<string, CatalogEntry>();
  const note = (type: CatalogEntry['type'], spec: Omit<GaugeSpec<string>, 'collect'>): void => {
    const { name, help, labels = [], aggregator } = spec;
    entries.set(name, { name, type, labels: [...labels], help, ...(aggregator && { aggregator }) });
  };
  return {
    counter: (spec) => {
      note('counter', spec);
      return inner.counter(spec);
    },
    gauge: (spec) => {
      note('gauge', spec);
      return inner.gauge(spec);
    },
    histogram: (spec) => {
      note('histogram', spec);
      return inner.histogram(spec);
    },
    entries: () => [...entries.values()].sort((a, b) => (a.name < b.name ? -1 : 1)),
  };
}
