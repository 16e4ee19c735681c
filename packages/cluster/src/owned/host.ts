import type { Counter, Registerer } from '@ml/metrics';
import { type Runtime, sleep } from '@ml/runtime';
import { checkCluster } from '../arguments.ts';
import { ClusterOptionsError } from '../errors.ts';
import { LINGER_MS } from '../members/linger.ts';
import type { Membership } from '../members/membership.ts';
import type { Messages } from '../messages/messages.ts';

/** A registered symbol, so that each bundled copy of this package finds the same host. */
const HOST = Symbol.for('@ml/cluster/store-host');
/** A full store takes a second or two, unless the machine is busy. */
const HANDOVER_LIMIT_MS = 20_000;
const HANDOVER_POLL_MS = 10;

/** A store, as its host sees it. */
export interface HostedStore {
  /** The label of its metrics. */
  readonly name: string;
  readonly usage: { readonly entries: number; readonly bytes: number; readonly maxBytes: number };
  /** False while it has entries that a leaving member should hand over. */
  readonly isHandedOver: boolean;
}

interface StoreHostOptions {
  readonly runtime: Runtime;
  readonly members: Membership;
  readonly messages: Messages;
  readonly metrics: Registerer;
  /** Aborts when the cluster is closed. */
  readonly signal: AbortSignal;
}

/** What the rate limits and caches of one member have in common. */
export class StoreHost {
  readonly runtime: Runtime;
  readonly members: Membership;
  readonly messages: Messages;
  readonly signal: AbortSignal;
  readonly #stores: HostedStore[] = [];
  readonly #singletons = new Map<string, unknown>();
  readonly #evictions: Counter<'store'>;

  constructor({ runtime, members, messages, metrics, signal }: StoreHostOptions) {
    this.runtime = runtime;
    this.members = members;
    this.messages = messages;
    this.signal = signal;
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
      'Counters or cached values that this member holds.',
      'entries',
    );
    gauge('ml_cluster_store_bytes', 'Estimated memory of the counters or cached values.', 'bytes');
    gauge('ml_cluster_store_max_bytes', 'The limit of ml_cluster_store_bytes.', 'maxBytes');
    this.#evictions = metrics.counter({
      name: 'ml_cluster_store_evictions_total',
      help: 'Counters or cached values that were evicted before they expired, because the store was full.',
      labels: ['store'],
    });
  }

  /** Waits until a member that is leaving has moved its entries. Never rejects. */
  async handOver(limitMs: number = HANDOVER_LIMIT_MS): Promise<void> {
    const { runtime, signal } = this;
    const endsAt = runtime.clock.now() + limitMs;
    // The other members may all be leaving too.
    const lingerMs = this.members.members.length > 1 ? Math.min(LINGER_MS, limitMs / 4) : 0;
    const lingersUntil = runtime.clock.now() + lingerMs;
    const isPending = (store: HostedStore): boolean =>
      !store.isHandedOver || (store.usage.entries > 0 && runtime.clock.now() < lingersUntil);
    for (;;) {
      const stores = this.#stores.filter(isPending).map(({ name }) => name);
      if (stores.length === 0 || signal.aborted) return;
      if (runtime.clock.now() >= endsAt) {
        runtime.log.warn(
          { stores, limitMs },
          'leaving with counters or cached values that no other member has taken',
        );
        return;
      }
      await sleep(runtime, HANDOVER_POLL_MS);
    }
  }

  /** Lets {@link hostOf} find this host. On the KV store, because a wrapper of the cluster passes that on. */
  attach(kv: object): void {
    Object.defineProperty(kv, HOST, { value: this });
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
export function hostOf(cluster: { readonly kv: object }, where: string): StoreHost {
  checkCluster(where, cluster);
  const host: StoreHost | undefined = Object(cluster.kv)[HOST];
  if (host !== undefined) return host;
  throw new ClusterOptionsError(
    `${where}: pass the result of await joinCluster(), from the same version of @ml/cluster`,
  );
}
