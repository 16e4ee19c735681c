import { type Runtime, sleep } from '@ml/runtime';
import { Batch } from '../core/batch.ts';
import type { Entry } from '../core/table.ts';

const RETRY_MS = 100;

/** Calls `drain` when writes that nobody waits for have been collected for long enough. */
export type Schedule = (drain: () => void) => Disposable;

/** A flush that waits until `count` writes of a lane are acknowledged. */
interface Barrier {
  readonly count: number;
  readonly onPassed: (hasArrived: boolean) => void;
}

/** The unacknowledged writes of one map. */
interface Lane {
  readonly map: string;
  readonly waiting: Set<Entry>;
  /** In the order of their `count`. */
  readonly barriers: Set<Barrier>;
  added: number;
  acknowledged: number;
}

interface Flight {
  readonly sentAt: number;
  /** How many entries it has of each lane. */
  readonly taken: readonly (readonly [Lane, number])[];
  hasArrived: boolean;
}

/**
 * The writes of this member that one peer has not acknowledged. A batch is repeated until
 * it is acknowledged. A key waits at most once, so a slow peer costs bounded memory and no write is dropped. The maps take
 * turns, so an import into one delays a write to another by two batches at most.
 */
export class PushQueue implements Disposable {
  readonly #runtime: Runtime;
  readonly #send: (batch: Batch) => Promise<unknown>;
  /** The lanes by map, in round-robin order: the first is served next. */
  readonly #lanes = new Map<string, Lane>();
  readonly #schedule: Schedule;
  readonly #window: () => number;
  #size = 0;
  /** The batches that are not acknowledged, the oldest first. */
  readonly #inFlight: Flight[] = [];
  #scheduled: Disposable | undefined;
  #isClosed: boolean = false;

  /** @param window how many batches may be in flight when a write is waited for. Otherwise it is one */
  constructor(
    runtime: Runtime,
    send: (batch: Batch) => Promise<unknown>,
    schedule: Schedule,
    window: () => number = () => 1,
  ) {
    this.#window = window;
    this.#runtime = runtime;
    this.#send = send;
    this.#schedule = schedule;
  }

  /** The entries that wait or are in flight. */
  get size(): number {
    return this.#size;
  }

  /** When the oldest batch in flight was first sent. Infinity if there is none. */
  get sentAt(): number {
    return this.#inFlight[0]?.sentAt ?? Number.POSITIVE_INFINITY;
  }

  /** Queues an entry. It is sent as scheduled, together with all others that are written until then. */
  add(entry: Entry): void {
    if (this.#isClosed) return;
    const { map } = entry;
    let lane = this.#lanes.get(map);
    if (lane === undefined) {
      lane = { map, waiting: new Set(), barriers: new Set(), added: 0, acknowledged: 0 };
      this.#lanes.set(map, lane);
    }
    if (lane.waiting.has(entry)) return;
    lane.waiting.add(entry);
    lane.added += 1;
    this.#size += 1;
    if (this.#inFlight.length === 0)
      this.#scheduled ??= this.#schedule(() => void this.#sendBatch());
  }

  /** Sends at once. Resolves when all that was added so far, to one map or to any, is acknowledged, or the queue is disposed. */
  flush(map?: string): Promise<unknown> | undefined {
    if (map === undefined)
      return Promise.all([...this.#lanes.keys()].map((each) => this.flush(each)));
    if (!this.#lanes.has(map)) return undefined;
    return new Promise((resolve) => this.onFlushed(map, resolve));
  }

  /**
   * As {@link flush}, with a callback, which gets false if the queue was disposed. Returns undefined, and never calls it, if
   * nothing of the map waits.
   */
  onFlushed(map: string, onPassed: (hasArrived: boolean) => void): Disposable | undefined {
    const lane = this.#lanes.get(map);
    if (lane === undefined) return undefined;
    const barrier = { count: lane.added, onPassed };
    lane.barriers.add(barrier);
    if (this.#inFlight.length < this.#window()) void this.#sendBatch();
    return { [Symbol.dispose]: () => lane.barriers.delete(barrier) };
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    this.#scheduled?.[Symbol.dispose]();
    for (const lane of this.#lanes.values()) this.#acknowledge(lane, Number.POSITIVE_INFINITY);
  }

  /** Never rejects. */
  async #sendBatch(): Promise<void> {
    this.#scheduled?.[Symbol.dispose]();
    this.#scheduled = undefined;
    const batch = new Batch();
    const taken = this.#fill(batch);
    if (batch.size === 0) return;
    const flight = { sentAt: this.#runtime.clock.now(), taken, hasArrived: false };
    this.#inFlight.push(flight);
    while (!this.#isClosed && !flight.hasArrived) {
      try {
        await this.#send(batch);
        flight.hasArrived = true;
      } catch (err) {
        this.#runtime.log.debug({ err }, 'map writes were not acknowledged');
        if (!this.#isClosed) await sleep(this.#runtime, RETRY_MS);
      }
    }
    // Lanes only count their acknowledgements, so a batch that has overtaken a repeated one must not be counted before it.
    while (this.#inFlight[0]?.hasArrived) {
      for (const [lane, count] of this.#inFlight.shift()?.taken ?? [])
        this.#acknowledge(lane, count);
    }
    if (this.#lanes.size > 0 && this.#inFlight.length < this.#window()) void this.#sendBatch();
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

  /** Counts acknowledged writes. A lane with further writes moves to the end of the round robin. */
  #acknowledge(lane: Lane, count: number): void {
    lane.acknowledged += count;
    this.#size = Math.max(0, this.#size - count);
    this.#lanes.delete(lane.map);
    if (lane.acknowledged < lane.added) this.#lanes.set(lane.map, lane);
    for (const barrier of lane.barriers) {
      if (barrier.count > lane.acknowledged) break;
      lane.barriers.delete(barrier);
      barrier.onPassed(!this.#isClosed);
    }
  }
}
