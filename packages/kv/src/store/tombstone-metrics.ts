import { counterCodec } from '../codecs/counter.ts';
import { BoundedLabel, type KvMetrics, MAX_LABEL_VALUES, OTHER_LABEL } from '../metrics.ts';

/** The metrics of tombstones by key. Only the first keys get series of their own. K-28 */
export class TombstoneMetrics {
  readonly #metrics: KvMetrics;
  /** Tombstones of the keys with a series in the gauge. Unlike that of a counter, it goes with its key. */
  readonly #named = new Map<string, number>();
  /** Tombstones of the other keys that have any. */
  readonly #others = new Map<string, number>();
  readonly #removedLabel = new BoundedLabel();

  constructor(metrics: KvMetrics) {
    this.#metrics = metrics;
  }

  count(write: { key: string; codecId: string }, left: number, removed: number): void {
    const { key, codecId } = write;
    // The key of a counter can name a user, and metrics are open to all who reach them.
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
