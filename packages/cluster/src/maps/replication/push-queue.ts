import { Deferred, type Runtime, sleep } from '@ml/runtime';
import { Batch } from '../core/batch.ts';
import type { Entry } from '../core/table.ts';

const RETRY_MS = 100;

/**
 * The writes of this member that one peer has not acknowledged. One batch is in flight at a time, and is repeated until
 * it is acknowledged. A key waits at most once, so a slow peer costs bounded memory and no write is dropped.
 */
export class PushQueue implements Disposable {
  readonly #runtime: Runtime;
  readonly #send: (batch: Batch) => Promise<unknown>;
  readonly #closed = new AbortController();
  readonly #waiting = new Set<Entry>();
  /** In the order of their `count`. */
  #barriers: { readonly count: number; readonly passed: Deferred<void> }[] = [];
  #added = 0;
  #acknowledged = 0;
  #timer: Disposable | undefined;
  #isSending: boolean = false;

  constructor(runtime: Runtime, send: (batch: Batch) => Promise<unknown>) {
    this.#runtime = runtime;
    this.#send = send;
  }

  /** The entry leaves in a later turn of the event loop, together with all others written until then. */
  add(entry: Entry): void {
    if (this.#closed.signal.aborted || this.#waiting.has(entry)) return;
    this.#waiting.add(entry);
    this.#added += 1;
    if (!this.#isSending) this.#timer ??= this.#runtime.timers.after(0, () => void this.#drain());
  }

  /** Sends at once. Resolves when all that was added so far is acknowledged, or the queue is disposed. */
  async flush(): Promise<void> {
    if (this.#closed.signal.aborted || this.#acknowledged === this.#added) return;
    const passed = new Deferred<void>();
    this.#barriers.push({ count: this.#added, passed });
    void this.#drain();
    await passed.promise;
  }

  [Symbol.dispose](): void {
    this.#closed.abort();
    this.#timer?.[Symbol.dispose]();
    this.#waiting.clear();
    this.#pass(Number.POSITIVE_INFINITY);
  }

  /** Never rejects. */
  async #drain(): Promise<void> {
    if (this.#isSending) return;
    this.#isSending = true;
    this.#timer?.[Symbol.dispose]();
    this.#timer = undefined;
    while (this.#waiting.size > 0) {
      const batch = new Batch();
      for (const entry of this.#waiting) {
        if (!batch.add(entry)) break;
        this.#waiting.delete(entry);
      }
      await this.#deliver(batch);
      this.#acknowledged += batch.size;
      this.#pass(this.#acknowledged);
    }
    this.#isSending = false;
  }

  async #deliver(batch: Batch): Promise<void> {
    const { signal } = this.#closed;
    while (!signal.aborted) {
      try {
        await this.#send(batch);
        return;
      } catch (err) {
        this.#runtime.log.debug({ err }, 'map writes were not acknowledged');
        await sleep(this.#runtime, RETRY_MS, { signal }).catch((_closed) => {});
      }
    }
  }

  #pass(acknowledged: number): void {
    for (const { count, passed } of this.#barriers) if (count <= acknowledged) passed.resolve();
    this.#barriers = this.#barriers.filter(({ count }) => count > acknowledged);
  }
}
