import type { Runtime } from '@ml/runtime';
import { LimitedLog } from '@ml/runtime/internal';
import { sameBytes } from '@ml/wire/internal';
import type { KvMetrics } from '../../metrics.ts';

/** Memory that waiting messages may hold. */
const MAX_WAITING_BYTES = 16 * 1024 * 1024;
/**
 * This many changes of counters count as one message towards the length of the queue. Each counter is a message of its
 * own, whereas about as many values share one.
 */
const COUNTERS_PER_MESSAGE = 64;
/** Messages that are merged before other work of the process gets its turn. */
const MESSAGES_PER_TURN = 256;
/** No merge begins after this time in one turn, so that probes of other members are answered in time. */
const TURN_MS = 20;
/**
 * A member whose event loop lags gets few turns in which to merge, and with only `TURN_MS` in each, it would fall ever
 * further behind. So its time for merging in one turn grows to this fraction of the lag, up to `MAX_TURN_MS`.
 */
const LAG_SHARE = 1 / 10;
const MAX_TURN_MS = 500;
/** To detect duplicates, a new message is compared with this many of the newest waiting messages. */
const COMPARED = 8;
/** A burst has ended when nothing was dropped for this long. */
const BURST_END_MS = 1000;
const LOG_INTERVAL_MS = 60_000;

/** One message to merge. */
export interface Merge {
  readonly bytes: Uint8Array;
  /** The IP that sent it. */
  readonly ip: string;
  /** The key of a gossip message; undefined for a part of a full state. */
  readonly key: string | undefined;
  readonly isCounter?: boolean;
  run(): void;
}

export interface MergeQueueOptions {
  readonly runtime: Runtime;
  readonly metrics: KvMetrics;
  /** When this many messages wait, they are merged at once as far as the time of a turn allows. */
  readonly receivedQueueSize: number;
  /**
   * The most messages that may wait for one key; further ones are dropped. It also limits the whole queue, unless
   * `receivedQueueSize` is larger, which is then the limit.
   */
  readonly perKeyQueueSize: number;
  /**
   * Reports the CPU time of a deferred merge that took a millisecond or more, with the IP that sent the message. Time
   * that is spent within the receiving call is not reported here.
   */
  readonly onWork: (ip: string, ms: number) => void;
  /** Called after a burst in which gossip was dropped, with the IP that sent the last dropped message. */
  readonly onBurstEnd?: (ip: string) => void;
}

/**
 * Merges messages of other members, a limited number in each turn of the event loop. So a burst does not hold up other
 * work. K-16
 */
export class MergeQueue implements Disposable {
  readonly #options: MergeQueueOptions;
  readonly #log: LimitedLog;
  #waiting: Merge[] = [];
  #waitingBytes = 0;
  #waitingCounters = 0;
  /**
   * The parts of full states that wait, and their memory. They take no room from gossip: dropped gossip leads to the pull
   * of a full state, which would then crowd out gossip again, for as long as anybody writes.
   */
  #stateParts = 0;
  #stateBytes = 0;
  /** Number of waiting gossip messages by key. */
  readonly #perKey = new Map<string | undefined, number>();
  /**
   * Set when `add()` has tried to empty a full queue by merging at once, and has run out of time. Until the next turn
   * of the event loop, `add()` then does not try that again.
   */
  #isLate: boolean = false;
  #nextTurn: Disposable | undefined;
  #burstEnd: Disposable | undefined;
  /** When the last gossip message was dropped, and who sent it. */
  readonly #lastDrop = { at: 0, ip: '' };
  /** The time for merging in one turn. */
  #turnMs = TURN_MS;

  constructor(options: MergeQueueOptions) {
    this.#options = options;
    this.#log = new LimitedLog(options.runtime, { intervalMs: LOG_INTERVAL_MS });
  }

  /** Whether parts of a full state are still to be merged. */
  get isMergingState(): boolean {
    return this.#stateParts > 0;
  }

  /** Merges one message in a later turn, unless it repeats a waiting one. */
  add(merge: Merge): void {
    const { bytes, key } = merge;
    const newest = this.#waiting.slice(-COMPARED);
    if (newest.some((waiting) => sameBytes(waiting.bytes, bytes))) return;
    const isLong = this.#length + this.#stateParts >= this.#options.receivedQueueSize;
    if (!this.#isLate && (isLong || this.#isFullFor(key))) {
      this.mergeNow();
      this.#isLate = this.#waiting.length > 0;
    }
    if (this.#isFullFor(key)) {
      this.#drop(1);
      this.#extendBurst(merge.ip);
      return;
    }
    // Counts the memory of the whole packet that the message came in, because the message is a view that keeps the
    // packet alive. Consecutive messages from the same packet count it only once.
    if (newest.at(-1)?.bytes.buffer !== bytes.buffer) this.#waitingBytes += bytes.buffer.byteLength;
    this.#waiting.push(merge);
    this.#count(merge, 1);
    this.#mergeLater();
  }

  /**
   * Merges the parts of a full state at once, and defers to later turns the parts for which this turn has no time. The
   * queue can get longer than its limit by one full state, and then by as much gossip as the limit allows.
   */
  addState(parts: readonly Merge[], state: Uint8Array): void {
    const rest = parts.slice(this.#runInTime(parts, () => {}));
    if (rest.length === 0) return;
    // A full queue drops a full state only if another full state is still waiting. The queue is usually full because of
    // a burst of gossip, and a full state is what repairs the messages dropped in that burst.
    if (this.isMergingState && this.#isFull(this.#stateParts, this.#stateBytes)) {
      this.#drop(rest.length);
      return;
    }
    this.#stateParts += rest.length;
    this.#stateBytes += state.buffer.byteLength;
    this.#waiting = [...this.#waiting, ...rest];
    this.#mergeLater();
  }

  /** Merges the oldest waiting messages: up to `count`, as far as the time of one turn allows. */
  mergeNow(count: number = this.#waiting.length): void {
    const done = this.#runInTime(this.#waiting.slice(0, count), this.#options.onWork);
    for (const merge of this.#waiting.splice(0, done)) this.#count(merge, -1);
    if (this.#waiting.length === this.#stateParts) this.#waitingBytes = 0;
    if (this.#stateParts === 0) this.#stateBytes = 0;
  }

  /** Drops what waits. */
  [Symbol.dispose](): void {
    this.#nextTurn?.[Symbol.dispose]();
    this.#burstEnd?.[Symbol.dispose]();
    this.#waiting = [];
    this.#stateParts = 0;
  }

  /** The length of the waiting gossip. */
  get #length(): number {
    const messages = this.#waiting.length - this.#stateParts;
    return messages - this.#waitingCounters * (1 - 1 / COUNTERS_PER_MESSAGE);
  }

  /** Whether the waiting gossip fills the queue, together with these further messages and bytes. */
  #isFull(moreMessages = 0, moreBytes = 0): boolean {
    const { receivedQueueSize, perKeyQueueSize } = this.#options;
    const limit = Math.max(receivedQueueSize, perKeyQueueSize);
    return (
      this.#length + moreMessages >= limit || this.#waitingBytes + moreBytes > MAX_WAITING_BYTES
    );
  }

  #isFullFor(key: string | undefined): boolean {
    return this.#isFull() || (this.#perKey.get(key) ?? 0) >= this.#options.perKeyQueueSize;
  }

  #count({ key, isCounter }: Merge, change: number): void {
    if (key === undefined) {
      this.#stateParts += change;
      return;
    }
    if (isCounter) this.#waitingCounters += change;
    const count = (this.#perKey.get(key) ?? 0) + change;
    if (count > 0) this.#perKey.set(key, count);
    else this.#perKey.delete(key);
  }

  #drop(count: number): void {
    this.#options.metrics.receivedBroadcastsDropped.inc(count);
    this.#log.warn(
      { waiting: this.#waiting.length, waiting_bytes: this.#waitingBytes + this.#stateBytes },
      'changes of peers come faster than they can be merged; dropped ones come again with a full state',
    );
  }

  #extendBurst(ip: string): void {
    this.#lastDrop.at = this.#options.runtime.clock.now();
    this.#lastDrop.ip = ip;
    if (this.#burstEnd === undefined) this.#awaitBurstEnd(BURST_END_MS);
  }

  #awaitBurstEnd(waitMs: number): void {
    const { runtime, onBurstEnd } = this.#options;
    this.#burstEnd = runtime.timers.after(waitMs, () => {
      this.#burstEnd = undefined;
      const leftMs = this.#lastDrop.at + BURST_END_MS - runtime.clock.now();
      if (leftMs >= 1) this.#awaitBurstEnd(leftMs);
      else onBurstEnd?.(this.#lastDrop.ip);
    });
  }

  #mergeLater(): void {
    if (this.#nextTurn !== undefined) return;
    const { timers, clock } = this.#options.runtime;
    const dueAt = clock.now();
    const run = (): void => {
      this.#nextTurn = undefined;
      this.#isLate = false;
      const earnedMs = Math.min((clock.now() - dueAt) * LAG_SHARE, MAX_TURN_MS);
      this.#turnMs = Math.max(TURN_MS, earnedMs, this.#turnMs / 2);
      this.mergeNow(Math.floor((MESSAGES_PER_TURN * this.#turnMs) / TURN_MS));
      if (this.#waiting.length > 0) this.#mergeLater();
    };
    this.#nextTurn = timers.after(0, run);
  }

  /** Merges until the time of this turn is over, at least one message. Returns how many. */
  #runInTime(merges: readonly Merge[], onWork: MergeQueueOptions['onWork']): number {
    const { clock } = this.#options.runtime;
    let now = clock.now();
    const endsAt = now + this.#turnMs;
    let done = 0;
    for (const { ip, run } of merges) {
      if (now >= endsAt) break;
      run();
      const startedAt = now;
      now = clock.now();
      if (now - startedAt >= 1) onWork(ip, now - startedAt);
      done += 1;
    }
    return done;
  }
}
