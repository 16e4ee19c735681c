import { Deferred, type Runtime, sleep } from '@ml/runtime';
import { Batch } from '../core/batch.ts';
import type { Entry } from '../core/table.ts';

const RETRY_MS = 100;

/** Calls `drain` when writes that nobody waits for have been collected for long enough. */
export type Schedule = (drain: () => void) => Disposable;

/** The unacknowledged writes of one map. */
interface Lane {
  readonly map: string;
  readonly waiting: Set<Entry>;
  /** In the order of their `count`. */
  barriers: { readonly count: number; readonly passed: Deferred<void> }[];
  added: number;
  acknowledged: number;
}

/**
 * The writes of this member that one peer has not acknowledged. One batch is in flight at a time, and is repeated until
 * it is acknowledged. A key waits at most once, so a slow peer costs bounded memory and no write is dropped. The maps take
 * turns, so an import into one delays a write to another by two batches at most.
 */
export class PushQueue implements Disposable {
  readonly #runtime: Runtime;
  readonly #send: (batch: Batch) => Promise<unknown>;
  /** The next turn is the first one's. */
  readonly #lanes = new Map<string, Lane>();
  readonly #schedule: Schedule;
  #size = 0;
  #scheduled: Disposable | undefined;
  #isSending: boolean = false;
  #isClosed: boolean = false;

  constructor(runtime: Runtime, send: (batch: Batch) => Promise<unknown>, schedule: Schedule) {
    this.#runtime = runtime;
    this.#send = send;
    this.#schedule = schedule;
  }

  /** The entries that wait or are in flight. */
  get size(): number {
    return this.#size;
  }

  /** The entry leaves as scheduled, together with all others written until then. */
  add(entry: Entry): void {
    if (this.#isClosed) return;
    const { map } = entry;
    let lane = this.#lanes.get(map);
    if (lane === undefined) {
      lane = { map, waiting: new Set(), barriers: [], added: 0, acknowledged: 0 };
      this.#lanes.set(map, lane);
    }
    if (lane.waiting.has(entry)) return;
    lane.waiting.add(entry);
    lane.added += 1;
    this.#size += 1;
    if (!this.#isSending) this.#scheduled ??= this.#schedule(() => void this.#drain());
  }

  /** Sends at once. Resolves when all that was added so far, to one map or to any, is acknowledged, or the queue is disposed. */
  flush(map?: string): Promise<unknown> | undefined {
    if (map === undefined)
      return Promise.all([...this.#lanes.keys()].map((each) => this.flush(each)));
    const lane = this.#lanes.get(map);
    if (lane === undefined) return undefined;
    const passed = new Deferred<void>();
    lane.barriers.push({ count: lane.added, passed });
    void this.#drain();
    return passed.promise;
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    this.#scheduled?.[Symbol.dispose]();
    for (const lane of this.#lanes.values()) this.#acknowledge(lane, Number.POSITIVE_INFINITY);
  }

  /** Never rejects. */
  async #drain(): Promise<void> {
    if (this.#isSending) return;
    this.#isSending = true;
    this.#scheduled?.[Symbol.dispose]();
    this.#scheduled = undefined;
    while (this.#lanes.size > 0) {
      const batch = new Batch();
      const taken = this.#fill(batch);
      await this.#deliver(batch);
      for (const [lane, count] of taken) this.#acknowledge(lane, count);
    }
    this.#isSending = false;
  }

  /** Returns how many entries it has taken of each lane. */
  #fill(batch: Batch): readonly (readonly [Lane, number])[] {
    const taken: [Lane, number][] = [];
    for (const lane of this.#lanes.values()) {
      const before = batch.size;
      for (const entry of lane.waiting) {
        if (!batch.add(entry)) break;
        lane.waiting.delete(entry);
      }
      if (batch.size > before) taken.push([lane, batch.size - before]);
      if (lane.waiting.size > 0) break;
    }
    return taken;
  }

  async #deliver(batch: Batch): Promise<void> {
    while (!this.#isClosed) {
      try {
        await this.#send(batch);
        return;
      } catch (err) {
        this.#runtime.log.debug({ err }, 'map writes were not acknowledged');
        if (!this.#isClosed) await sleep(this.#runtime, RETRY_MS);
      }
    }
  }

  /** A lane that has more goes to the end. */
  #acknowledge(lane: Lane, count: number): void {
    lane.acknowledged += count;
    this.#size = Math.max(0, this.#size - count);
    for (const barrier of lane.barriers)
      if (barrier.count <= lane.acknowledged) barrier.passed.resolve();
    lane.barriers = lane.barriers.filter((barrier) => barrier.count > lane.acknowledged);
    this.#lanes.delete(lane.map);
    if (lane.acknowledged < lane.added) this.#lanes.set(lane.map, lane);
  }
}
