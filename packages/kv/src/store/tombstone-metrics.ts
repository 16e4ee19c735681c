import { counterCodec } from '../codecs/counter.ts';
import { BoundedLabel, type KvMetrics, MAX_LABEL_VALUES, OTHER_LABEL } from '../metrics.ts';

/** The metrics of tombstones by key. Only the first keys get series of their own. K-28 */
export class TombstoneMetrics {
  readonly #metrics: KvMetrics;
  /**
   * The number of tombstones of each key that has its own series in the gauge `tombstones`. That series is removed when
   * the key is, which frees its place. The series of the counter `tombstonesRemoved` stay for good.
   */
  readonly #named = new Map<string, number>();
  /** Tombstones of the other keys that have any. */
  readonly #others = new Map<string, number>();
  readonly #removedLabel = new BoundedLabel();

  constructor(metrics: KvMetrics) {
    this.#metrics = metrics;
  }

  count(write: { key: string; codecId: string }, left: number, removed: number): void {
    const { key, codecId } = write;
    // Counters get no series: a counter's key can name a user, and anybody who reaches the metrics endpoint can read
    // it.
    if (codecId === counterCodec.id) return;
    const { tombstones, tombstonesRemoved } = this.#metrics;
    const before = this.#named.get(key);
    if (before === undefined && (this.#named.size >= MAX_LABEL_VALUES || this.#others.has(key))) {
      this.#countOther(key, left);
    } else if (before !== left) {
      this.#named.set(key, left);
      tombstones.labels({ key }).set(left);
    }
    if (removed > 0) tombstonesRemoved.labels({ key: this.#removedLabel.of(key) }).inc(removed);
  }

  remove(key: string): void {
    if (this.#named.delete(key)) this.#metrics.tombstones.remove({ key });
    else this.#countOther(key, 0);
  }

  #countOther(key: string, left: number): void {
    const growth = left - (this.#others.get(key) ?? 0);
    if (growth !== 0) this.#metrics.tombstones.labels({ key: OTHER_LABEL }).inc(growth);
    if (left > 0) this.#others.set(key, left);
    else this.#others.delete(key);
  }
}
