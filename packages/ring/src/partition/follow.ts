import type { KvClient } from '@ml/kv';
import { noMetrics, type PromRegistry, type Registerer, withMetricPrefix } from '@ml/metrics';
import type { Runtime } from '@ml/runtime';
import { checkOptions, Latest } from '@ml/runtime/internal';
import { RingOptionsError } from '../option-rules.ts';
import { KEY_OPTIONS } from '../options.ts';
import { KeyFollower } from '../reader/follow-key.ts';
import { PartitionRingDesc } from './desc.ts';
import { PartitionRing } from './partition-ring.ts';

/** Options of {@link followPartitionRing}. */
export interface FollowPartitionRingOptions {
  /** Names the ring in logs and in the `name` label of its metrics. */
  readonly name: string;
  /** The full key in the KV store, `collectors/ingester-partitions` for example. */
  readonly key: string;
  /** A client over {@link partitionRingCodec}. */
  readonly client: Pick<KvClient<PartitionRingDesc>, 'watchKey'>;
  readonly runtime: Runtime;
  /** Default: no metrics. */
  readonly metrics?: Registerer | PromRegistry | undefined;
  /** Aborts the wait for the first value. */
  readonly signal?: AbortSignal;
}

/** A partition ring that watches its key in the KV store. Once closed it keeps its last value. */
export interface FollowedPartitionRing extends AsyncDisposable {
  /** The ring now. */
  readonly ring: PartitionRing;
  /** The ring now, then after each change. A slow reader skips to the newest. Ends when the ring is closed. */
  changes(options?: { readonly signal?: AbortSignal | undefined }): AsyncIterable<PartitionRing>;
  /** Stops watching the key. */
  close(): Promise<void>;
}

/**
 * Follows a partition ring. Resolves when its value has been read; if there is none, the ring is empty. As
 * `PartitionRingWatcher` in dskit.
 * @throws {RingOptionsError} when the key is empty
 */
export async function followPartitionRing(
  options: FollowPartitionRingOptions,
): Promise<FollowedPartitionRing> {
  checkOptions('followPartitionRing', options, KEY_OPTIONS);
  const { name, key, signal } = options;
  if (key === '') {
    throw new RingOptionsError(`partition ring ${JSON.stringify(name)}: the key is empty`);
  }
  let ring = new PartitionRing(PartitionRingDesc.empty);
  const changes = new Latest<PartitionRing>();
  const follower = new KeyFollower(options, (value: PartitionRingDesc | undefined) => {
    ring = new PartitionRing(value ?? PartitionRingDesc.empty);
    changes.set(ring);
  });
  await follower.start(signal);
  registerMetrics(options, () => ring, follower.closed);
  const close = async (): Promise<void> => {
    await follower.close();
    changes.close();
  };
  return {
    get ring() {
      return ring;
    },
    changes: (reader = {}) => changes.values(reader),
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** Registers the gauge of partitions by state, which is computed at each scrape. R-61 */
function registerMetrics(
  { name, metrics = noMetrics }: FollowPartitionRingOptions,
  ring: () => PartitionRing,
  signal: AbortSignal,
): void {
  withMetricPrefix(metrics, '', { name }).gauge({
    name: 'partition_ring_partitions',
    aggregator: 'max',
    help: 'Partitions of the partition ring by state.',
    labels: ['state'],
    signal,
    collect: (gauge) => {
      const { partitions } = ring();
      for (const state of ['Pending', 'Active', 'Inactive'] as const) {
        const count = partitions.filter((partition) => partition.state === state).length;
        gauge.labels({ state }).set(count);
      }
    },
  });
}
