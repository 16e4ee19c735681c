import { COMPLETION_MS } from './completions.ts';
import {
  compacted,
  type Entry,
  isTombstone,
  latestStamp,
  messageBytesOf,
  readEntry,
  register,
} from './entry.ts';
import {
  type Count,
  epochOf,
  type Failure,
  type Increment,
  type Operation,
  type Origin,
} from './operation.ts';
import { RecentHits } from './recent-hits.ts';
import { EARLIER, isCounted, type Share, withRepeat } from './share.ts';
import type { Table } from './table.ts';
import { detached, isSameValue, MAX_VALUE_BYTES, type Value } from './value.ts';

/** The smallest step between timestamps, in milliseconds. A float can still represent it in the year 4000. */
const STAMP_STEP = 1 / 64;
/** In floating point, `now + ttl - now` can exceed `ttl`, which would round a window of 60 s up to 61. */
const ROUNDING_ERROR_MS = 0.001;
const MAX_MESSAGE_BYTES = MAX_VALUE_BYTES + 500_000;
/** A counter with more shares is compacted even while a former owner may be counting behind a partition. */
const MAX_SHARES = 4;

/** The result of an operation that was refused for now. Its caller retries it, unless it has given up. */
export const NOT_NOW: unique symbol = Symbol('not now');

/**
 * How an entry has changed. `write`: the answer has to wait for the backups. `hit`: a counter was incremented. `lease`:
 * a `fill` has taken the key's lease.
 */
export type Change = 'write' | 'hit' | 'lease';

export interface OperationsOptions {
  readonly self: string;
  readonly table: Table;
  readonly clock: { read(): number };
  /**
   * Whether each share always records the attempts that it has counted, so that no increment counts twice after a
   * crash.
   */
  readonly countsOnce: boolean;
  readonly cluster: {
    has(id: string): boolean;
    /** Whether that member's entries have reached their owners. */
    hasEntriesOf(id: string): boolean;
    /** Whether a former member may be alive behind a partition. */
    mayBePartitioned(now: number): boolean;
  };
  readonly onChange: (id: string, change: Change) => void;
}

type Write = Extract<Operation, { type: 'set' | 'take' | 'delete' }>;

/**
 * Carries out operations at the owner of their key. Synchronous.
 *
 * Whoever loads a missing value takes a lease first, as in memcached. A write voids the lease, so a value that was loaded
 * before that write cannot be stored after it.
 */
export class Operations {
  readonly recentHits: RecentHits = new RecentHits();
  readonly #options: OperationsOptions;
  readonly #table: Table;
  #floor = 0;
  #lastLease = 0;

  constructor(options: OperationsOptions) {
    this.#options = options;
    this.#table = options.table;
  }

  /**
   * The owners have changed. From now on writes are stamped later than any that a former owner applied and never confirmed.
   * Otherwise such a write could win a merge against a confirmed one whose caller had waited for longer.
   */
  beginTerm(): void {
    this.#floor = this.#options.clock.read();
  }

  /**
   * Called when the others may have declared this member dead. Records the recent attempts in its shares, so that a
   * merge can cancel those that their callers have retried at a backup.
   */
  onExcluded(now: number): void {
    for (const { id, caller, attempt, stamp } of this.recentHits.keep(now)) {
      const shares = this.#table.peek(id, now)?.shares;
      const share = shares?.find(
        (each) => each.owner === this.#options.self && each.stamp === stamp,
      );
      if (share === undefined) continue;
      share.revision += 1;
      this.#noteAttempt(share, caller, attempt);
    }
  }

  apply(id: string, operation: Operation, origin: Origin, now: number): unknown {
    const entry = this.#table.get(id, now);
    if (operation.type === 'increment') return this.#increment(id, entry, operation, origin, now);
    const value = entry && readEntry(entry);
    switch (operation.type) {
      case 'get':
        return value;
      case 'has':
        return value !== undefined;
      case 'count':
        return entry && typeof value === 'number' ? countOf(entry, now) : undefined;
      case 'decrement': {
        if (typeof value !== 'number' || value <= 0) return undefined;
        const decrement = { type: 'increment', by: -1, ttlMs: 0, lost: operation.lost } as const;
        return this.#increment(id, entry, decrement, origin, now);
      }
      case 'lease':
        return this.#lease(id, entry, operation, now);
      case 'hasLease':
        return entry?.lease === operation.token;
      case 'fill': {
        if (entry?.lease !== operation.token) return false;
        const stamp = this.#stampAfter(entry, operation.stamp);
        const expiresAt = expiryOf(operation.ttlMs, now);
        const filled = register(stamp, detached(operation.value), expiresAt, entry.completions);
        return this.#store(id, filled, now) ?? true;
      }
      default:
        return this.#writeOnce(id, entry, operation, now);
    }
  }

  #writeOnce(id: string, old: Entry | undefined, write: Write, now: number): unknown {
    const { call } = write;
    const last = call && old?.completions?.find(({ caller }) => caller === call.caller);
    if (call !== undefined && last?.sequence === call.sequence) {
      // The first attempt may not have reached the present backups.
      this.#options.onChange(id, 'write');
      return write.type === 'take' ? last.result : true;
    }
    // The caller has given this write up. It may already have taken effect, and applying it now could undo that
    // caller's later write.
    if (call && (this.#table.hasEnded(call) || (last?.sequence ?? 0) > call.sequence))
      return NOT_NOW;

    const found = old && readEntry(old);
    if (write.type === 'take' && found === undefined) return undefined;
    if (write.type === 'set' && write.condition && !isSameValue(found, write.condition.expected))
      return false;

    // Deleting an absent key changes no value, so it needs no completion record. It still writes a tombstone, which
    // cancels a lease and wins against older writes after a partition.
    const hasEffect = write.type === 'set' || found !== undefined;
    const entry = this.#written(old, found, write, now);
    entry.completions = old?.completions;
    if (call !== undefined && hasEffect) {
      const { caller, sequence } = call;
      const result = write.type === 'take' ? (found ?? '') : '';
      const records = old?.completions?.filter((each) => each !== last) ?? [];
      records.push({ caller, sequence, result, expiresAt: now + COMPLETION_MS });
      entry.completions = records;
    }
    return this.#store(id, entry, now) ?? (write.type === 'take' ? found : hasEffect);
  }

  #written(old: Entry | undefined, found: Value | undefined, write: Write, now: number): Entry {
    const stamp = this.#stampAfter(old, write.stamp);
    if (write.type !== 'set' || write.value === undefined) return this.#table.tombstone(stamp, now);
    const kept = write.keepsTtl && found !== undefined ? old?.expiresAt : undefined;
    return register(stamp, detached(write.value), kept ?? expiryOf(write.ttlMs, now));
  }

  /** Stores an entry. Returns undefined on success, or else the reason. */
  #store(id: string, entry: Entry, now: number): Failure | typeof NOT_NOW | undefined {
    const reason = isTombstone(entry) ? undefined : this.#table.refusal(id, entry);
    if (reason !== undefined) return { failure: 'full', reason };
    // A large value that `take` has returned stays in its completion record until the caller acknowledges it. Until
    // then, the entry may be too large to send to a backup.
    if (messageBytesOf(id, entry) > MAX_MESSAGE_BYTES) return NOT_NOW;
    this.#table.set(id, entry, now);
    this.#options.onChange(id, 'write');
    return undefined;
  }

  #lease(
    id: string,
    old: Entry | undefined,
    { token: wanted, replaces }: Extract<Operation, { type: 'lease' }>,
    now: number,
  ): string {
    if (old?.lease !== undefined && old.lease !== replaces) return old.lease;
    this.#lastLease -= 1;
    const token = wanted || `${this.#options.self} ${this.#lastLease}`;
    // The key holds a counter, so store no fill lease.
    if (old?.shares !== undefined) return token;
    // Use the lowest possible timestamp. A lease is no write, and must not win against one that was made behind a
    // partition.
    const stamp = after(Math.max(old?.stamp ?? 0, this.#table.clearedAt));
    this.#table.set(id, { ...(old ?? this.#table.tombstone(0, now)), stamp, lease: token }, now);
    this.#options.onChange(id, 'lease');
    return token;
  }

  #increment(
    id: string,
    found: Entry | undefined,
    increment: Increment,
    origin: Origin,
    now: number,
  ): Count | Failure {
    const { self, clock, cluster } = this.#options;
    if (found?.value !== undefined && typeof found.value !== 'number')
      return { failure: 'type', reason: 'its value is not a number' };
    const { by, ttlMs, lost } = increment;
    const repeat = lost && { caller: origin.member, lost, by };
    if (repeat && found?.shares && isCounted(found.shares, repeat)) {
      const [current, leftMs] = countOf(found, now);
      const own = found.shares.find(({ owner }) => owner === self)?.count ?? 0;
      return [current - own + (this.recentHits.takeSubtotal(id, repeat) ?? own), leftMs];
    }
    for (const share of found?.shares ?? []) this.#forgetRepeats(share, now);

    const isDue = found !== undefined && this.#shouldCompact(found, origin, now);
    // Keep the shares of the last two owners, which may still be counting on the other side of a partition.
    const old = isDue ? compacted(found, cluster.mayBePartitioned(now) ? 2 : 0) : found;
    const own = old?.shares?.find(({ owner }) => owner === self);
    if (old !== undefined && own !== undefined) {
      own.count += by;
      own.revision += 1;
      return this.#record(id, own, increment, origin, countOf(old, now));
    }
    const stamp = this.#stampAfter(old, clock.read());
    const share: Share = { owner: self, stamp, count: by, revision: 0, attempts: undefined };
    const live = old === undefined || isTombstone(old) ? undefined : old;
    const entry: Entry = {
      stamp: old?.stamp ?? 0,
      value: old?.value,
      shares: [...(old?.shares ?? []), share],
      expiresAt: live?.expiresAt ?? expiryOf(ttlMs, now),
      windowEnd: live?.windowEnd ?? expiryOf(ttlMs, stamp),
      completions: old?.completions,
      lease: undefined,
    };
    const reason = live === undefined ? this.#table.refusal(id, entry) : undefined;
    if (reason !== undefined) return { failure: 'full', reason };
    this.#table.set(id, entry, now);
    return this.#record(id, share, increment, origin, countOf(entry, now));
  }

  /** Records an increment that the share has just counted, and returns its result. */
  #record(id: string, share: Share, { by, lost }: Increment, origin: Origin, count: Count): Count {
    const { member: caller, attempt } = origin;
    if (lost !== undefined) share.repeats = withRepeat(share.repeats ?? [], { caller, lost, by });
    if (attempt !== 0) {
      this.recentHits.add({ id, caller, attempt, by, stamp: share.stamp, subtotal: share.count });
      if (this.#options.countsOnce) this.#noteAttempt(share, caller, attempt);
    }
    this.#options.onChange(id, 'hit');
    return count;
  }

  /**
   * Drops a share's records of retried increments once they can no longer turn out to be duplicates: the former owners
   * are back and have not counted them, or are gone for good.
   */
  #forgetRepeats(share: Share, now: number): void {
    const { cluster } = this.#options;
    const isOpen = share.repeats?.some(({ lost }) =>
      lost.some(({ owner }) => !cluster.hasEntriesOf(owner)),
    );
    if (share.repeats && !(isOpen && cluster.mayBePartitioned(now))) share.repeats = undefined;
  }

  /** Without compaction, a counter would grow by a share for each owner that it has ever had. */
  #shouldCompact({ shares = [] }: Entry, { isOverdue }: Origin, now: number): boolean {
    const { self, cluster } = this.#options;
    let foreign = 0;
    for (const { owner } of shares) if (owner !== self) foreign += 1;
    // An overdue increment is applied while earlier shares may still be in transit. Compaction would lose those, and so
    // it would the increments behind a partition.
    if (foreign === 0 || isOverdue) return false;
    return foreign >= MAX_SHARES || !cluster.mayBePartitioned(now);
  }

  #noteAttempt(share: Share, member: string, attempt: number): void {
    const { cluster } = this.#options;
    const known = share.attempts?.[member];
    if (share.attempts === undefined || known === undefined) {
      const staying = Object.entries(share.attempts ?? {}).filter(([id]) =>
        cluster.has(id.trimEnd()),
      );
      share.attempts = Object.fromEntries(staying);
    }
    if (known !== undefined && epochOf(known) < epochOf(attempt))
      share.attempts[member + EARLIER] = known;
    share.attempts[member] = Math.max(known ?? 0, attempt);
  }

  #stampAfter(entry: Entry | undefined, wanted: number): number {
    const latest = Math.max(entry === undefined ? 0 : latestStamp(entry), this.#table.clearedAt);
    return Math.max(wanted, this.#floor, after(latest));
  }
}

function after(stamp: number): number {
  return stamp + Math.max(STAMP_STEP, stamp * Number.EPSILON);
}

function expiryOf(ttlMs: number, now: number): number {
  return ttlMs > 0 ? now + ttlMs : Number.POSITIVE_INFINITY;
}

function countOf(entry: Entry, now: number): Count {
  const leftMs = Math.max(0, entry.expiresAt - now - ROUNDING_ERROR_MS);
  return [Number(readEntry(entry)), Math.ceil(leftMs)];
}
