import type { Counter } from '@ml/metrics';
import { sleep } from '@ml/runtime';
import { contextOf, type FeatureContext } from '../peers/context.ts';

const HANDOVER_POLL_MS = 10;

/** A store, as its host sees it. */
export interface HostedStore {
  /** The label of its metrics. */
  readonly name: string;
  readonly usage: { readonly entries: number; readonly bytes: number; readonly maxBytes: number };
  /** False while it has entries that a leaving member should hand over. */
  readonly isHandedOver: boolean;
  /** Whether a crash could now lose entries that should have a backup. */
  readonly lacksBackups: boolean;
}

/** What a sharded store is built on. */
export interface StoreContext extends FeatureContext {
  readonly stores: ShardedMaps;
}

/** What the sharded maps, rate limits and caches of one member have in common. */
export class ShardedMaps {
  readonly #context: FeatureContext;
  readonly #stores: HostedStore[] = [];
  readonly #singletons = new Map<string, unknown>();
  readonly #evictions: Counter<'store'>;

  constructor(context: FeatureContext) {
    const { metrics, signal } = context;
    this.#context = context;
    const gauge = (name: string, help: string, field: keyof HostedStore['usage']): void => {
      metrics.gauge({
        name,
        help,
        labels: ['store'],
        signal,
        collect: (series) => {
          for (const each of this.#stores)
            series.labels({ store: each.name }).set(each.usage[field]);
        },
      });
    };
    gauge(
      'ml_cluster_store_entries',
      'Keys of a sharded map, rate limit or cache that this member holds, backups included.',
      'entries',
    );
    gauge('ml_cluster_store_bytes', 'Estimated memory of those keys.', 'bytes');
    gauge('ml_cluster_store_max_bytes', 'The limit of ml_cluster_store_bytes.', 'maxBytes');
    this.#evictions = metrics.counter({
      name: 'ml_cluster_store_evictions_total',
      help: 'Keys that were evicted before they expired, because the store was full.',
      labels: ['store'],
    });
  }

  /** Waits until a member that is leaving has moved its entries. Never rejects. */
  async handOver(limitMs: number): Promise<void> {
    const { runtime, signal } = this.#context;
    const endsAt = runtime.clock.now() + limitMs;
    for (;;) {
      const stores = this.#stores
        .filter(({ isHandedOver }) => !isHandedOver)
        .map(({ name }) => name);
      if (stores.length === 0 || signal.aborted) return;
      if (runtime.clock.now() >= endsAt) {
        runtime.log.warn(
          { stores, limitMs },
          'leaving with keys of sharded maps, rate limits or caches that no other member has taken',
        );
        return;
      }
      await sleep(runtime, HANDOVER_POLL_MS);
    }
  }

  get backupProblem(): string | undefined {
    const names = this.#stores.filter(({ lacksBackups }) => lacksBackups).map(({ name }) => name);
    return names.length > 0 ? `the backups of ${names.join(', ')} are not in sync` : undefined;
  }

  add(store: HostedStore): void {
    this.#stores.push(store);
  }

  evictions(store: string): Counter {
    return this.#evictions.labels({ store });
  }

  /** The one object of this name, whichever copy of the package has made it. */
  singleton<T>(name: string, make: () => T): T {
    if (!this.#singletons.has(name)) this.#singletons.set(name, make());
    // Each name has one caller, and so one type.
    return this.#singletons.get(name) as T;
  }
}

/** @param where the function that needs it @throws {ClusterOptionsError} */
export function hostOf(cluster: { readonly kv: object }, where: string): StoreContext {
  return contextOf<StoreContext>(cluster, where);
}
