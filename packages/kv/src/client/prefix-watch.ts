import { throwIfAborted } from '@ml/runtime';
import { Mailbox } from '@ml/runtime/internal';
import type { Watcher } from '../store/watchers.ts';

interface PrefixWatchOptions {
  /** The keys that exist when the watch starts. */
  readonly existing: readonly string[];
  readonly includeExisting: boolean;
  /** Whether the key has a value now. */
  readonly exists: (key: string) => boolean;
  /** While at most this many keys wait, none is skipped. */
  readonly bufferSize: number;
  readonly onSkipped?: () => void;
}

/** The keys that a reader has yet to be told about. Changes are coalesced by key, so that none has to be dropped. */
export class PrefixWatch implements Watcher {
  readonly #options: PrefixWatchOptions;
  readonly #pending: Set<string>;
  /** Keys that exist as far as the reader knows. */
  readonly #known: Set<string>;
  readonly #wakeUps = new Mailbox<true>({ capacity: 1 });
  #sweepAbove: number;
  #failure: Error | undefined;

  constructor(options: PrefixWatchOptions) {
    this.#options = options;
    this.#known = new Set(options.existing);
    this.#pending = new Set(options.includeExisting ? options.existing : []);
    this.#sweepAbove = options.bufferSize;
    this.#wakeUps.push(true);
  }

  changed(key: string): void {
    this.#pending.add(key);
    if (this.#pending.size > this.#sweepAbove) this.#sweep();
    this.#wakeUps.push(true);
  }

  /** Makes {@link changes} throw `error` instead of yielding further keys. */
  fail(error: Error): void {
    this.#failure ??= error;
    this.#wakeUps.push(true);
  }

  /** Ends {@link changes} once the pending changes have been yielded. */
  close(): void {
    this.#wakeUps.close();
  }

  /**
   * Yields each changed key, the longest waiting first. Its value is read with `read` only when the reader is ready for
   * it.
   */
  async *changes<T>(
    read: (key: string) => T | undefined,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<{ readonly key: string; readonly value: T | undefined }> {
    for await (const _ of this.#wakeUps.values({ signal })) {
      for (const key of this.#pending) {
        throwIfAborted(signal, 'a watch');
        if (this.#failure !== undefined) break;
        this.#pending.delete(key);
        const exists = this.#options.exists(key);
        if (exists) this.#known.add(key);
        else this.#known.delete(key);
        yield { key, value: exists ? read(key) : undefined };
      }
      if (this.#failure !== undefined) throw this.#failure;
    }
  }

  /**
   * Drops the pending keys that were created and deleted again before the reader saw them. Without this, a stalled
   * reader would hold every key that ever existed.
   */
  #sweep(): void {
    const { exists, bufferSize, onSkipped } = this.#options;
    for (const key of this.#pending) {
      if (this.#known.has(key) || exists(key)) continue;
      this.#pending.delete(key);
      onSkipped?.();
    }
    this.#sweepAbove = Math.max(bufferSize, 2 * this.#pending.size);
  }
}
