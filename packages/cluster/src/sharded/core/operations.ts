import { LRUCache } from 'lru-cache';
import {
  detached,
  type Entry,
  isStamp,
  isTombstone,
  isValue,
  readEntry,
  register,
  type Value,
} from './entry.ts';
import type { Table } from './table.ts';

/** The smallest step between stamps, in milliseconds. It still counts in the year 4000. */
const STAMP_STEP = 1 / 64;
/** In floating point, `now + ttl - now` can exceed `ttl`, which would round a window of 60 s up to 61. */
const ROUNDING_ERROR_MS = 0.001;
/** Memory for leases. Dropping one only means that its value is not stored. */
const LEASE_BYTES = 8 * 1024 * 1024;

/**
 * What a member asks of a key's owner. `ttlMs` 0: no expiry. `stamp` is the caller's write clock, so that a request which
 * was delayed loses to later writes. `request` identifies the call across retries.
 */
export type Operation =
  /** `get`: the value. `has`. `count`: a {@link Count}. `lease`: a token for `set`. */
  | readonly [type: 'get' | 'has' | 'count' | 'lease' | 'decrement']
  /** A {@link Count}. */
  | readonly [type: 'increment', by: number, ttlMs: number]
  /** Whether it has stored the value: `add` only without one, and `fill` only while the lease is valid. */
  | readonly [
      type: 'set' | 'add' | 'fill',
      stamp: number,
      requestOrToken: string,
      value: Value,
      ttlMs: number,
    ]
  /** `take`: the value. `delete`: whether there was one. */
  | readonly [type: 'take' | 'delete', stamp: number, request: string];

/** A counter, and the milliseconds until it expires: clocks of machines differ. */
export type Count = readonly [value: number, leftMs: number];

/** A result that the caller turns into an error. */
export interface Failure {
  readonly failure: 'full' | 'type';
  readonly reason: string;
}

export interface OperationsOptions {
  readonly self: string;
  readonly table: Table;
  readonly clock: { read(): number };
  /** An entry has changed. `isAwaited`: the result must wait for the backups. */
  readonly onChange: (id: string, isAwaited: boolean) => void;
}

/**
 * Carries out operations at the owner of their key. Synchronous.
 *
 * Whoever loads a missing value takes a lease first, as in memcached. A write voids the lease, so a value that was loaded
 * before that write cannot be stored after it.
 */
export class Operations {
  readonly #options: OperationsOptions;
  readonly #table: Table;
  readonly #leases = new LRUCache<string, string>({
    maxSize: LEASE_BYTES,
    sizeCalculation: (_token, id) => 150 + id.length,
  });
  #lastLease = 0;

  constructor(options: OperationsOptions) {
    this.#options = options;
    this.#table = options.table;
  }

  /** Voids the leases of the ids that begin with a prefix. */
  voidLeases(prefix: string): void {
    for (const id of [...this.#leases.keys()]) if (id.startsWith(prefix)) this.#leases.delete(id);
  }

  /** The operation must have passed {@link isOperation}. */
  apply(id: string, operation: Operation, now: number): unknown {
    const entry = this.#table.get(id, now);
    const value = entry && readEntry(entry);
    switch (operation[0]) {
      case 'get':
        return value;
      case 'has':
        return value !== undefined;
      case 'count':
        return entry && typeof value === 'number' ? countOf(entry, now) : undefined;
      case 'lease':
        return this.#leases.get(id) ?? this.#grantLease(id);
      case 'increment':
        return this.#increment(id, entry, operation, now);
      case 'decrement':
        return typeof value === 'number' && value > 0
          ? this.#increment(id, entry, ['increment', -1, 0], now)
          : undefined;
      case 'take':
      case 'delete': {
        const [type, stamp, request] = operation;
        const receipt = entry?.receipt?.[0] === request ? entry.receipt : undefined;
        if (receipt !== undefined) this.#options.onChange(id, true);
        else if (type === 'delete' || value !== undefined) {
          const tombstone = this.#table.tombstone(this.#stampAfter(entry, stamp), now);
          if (value !== undefined) tombstone.receipt = [request, type === 'take' ? value : ''];
          this.#write(id, tombstone, now);
        }
        const taken = receipt?.[1] ?? value;
        return type === 'take' ? taken : taken !== undefined;
      }
      default:
        return this.#set(id, entry, operation, now);
    }
  }

  #set(
    id: string,
    old: Entry | undefined,
    operation: Extract<Operation, { length: 5 }>,
    now: number,
  ): boolean | Failure {
    const [type, stamp, request, value, ttlMs] = operation;
    if (type === 'add' && old?.receipt?.[0] === request) {
      this.#options.onChange(id, true);
      return true;
    }
    if (type === 'add' && old !== undefined && !isTombstone(old)) return false;
    if (type === 'fill' && request !== this.#leases.get(id)) return false;
    const expiresAt = ttlMs > 0 ? now + ttlMs : Number.POSITIVE_INFINITY;
    const entry = register(
      this.#stampAfter(old, stamp),
      detached(value),
      expiresAt,
      type === 'add' ? [request, ''] : undefined,
    );
    const reason = this.#table.refusal(id, entry);
    if (reason !== undefined) return { failure: 'full', reason };
    this.#write(id, entry, now);
    return true;
  }

  #increment(
    id: string,
    old: Entry | undefined,
    [, by, ttlMs]: readonly ['increment', number, number],
    now: number,
  ): Count | Failure {
    const { self, clock, onChange } = this.#options;
    if (old?.value !== undefined && typeof old.value !== 'number') {
      return { failure: 'type', reason: 'its value is not a number' };
    }
    const own = old?.shares?.find((share) => share[0] === self);
    if (old !== undefined && own !== undefined) {
      own[2] += by;
      own[3] += 1;
      onChange(id, false);
      return countOf(old, now);
    }
    const begin = this.#stampAfter(old, clock.read());
    const live = old === undefined || isTombstone(old) ? undefined : old;
    const windowMs = ttlMs > 0 ? ttlMs : Number.POSITIVE_INFINITY;
    const entry: Entry = {
      stamp: old?.stamp ?? 0,
      value: old?.value,
      shares: [...(old?.shares ?? []), [self, begin, by, 0]],
      expiresAt: live?.expiresAt ?? now + windowMs,
      windowEnd: live?.windowEnd ?? begin + windowMs,
      receipt: undefined,
    };
    const reason = live === undefined ? this.#table.refusal(id, entry) : undefined;
    if (reason !== undefined) return { failure: 'full', reason };
    this.#leases.delete(id);
    this.#table.set(id, entry, now);
    onChange(id, false);
    return countOf(entry, now);
  }

  #write(id: string, entry: Entry, now: number): void {
    this.#leases.delete(id);
    this.#table.set(id, entry, now);
    this.#options.onChange(id, true);
  }

  #stampAfter(entry: Entry | undefined, wanted: number): number {
    let latest = Math.max(entry?.stamp ?? 0, this.#table.clearedAt);
    for (const share of entry?.shares ?? []) latest = Math.max(latest, share[1]);
    return Math.max(wanted, latest + Math.max(STAMP_STEP, latest * Number.EPSILON));
  }

  #grantLease(id: string): string {
    this.#lastLease += 1;
    const token = `${this.#options.self} ${this.#lastLease}`;
    this.#leases.set(id, token);
    return token;
  }
}

/** Checks what another member has sent. */
export function isOperation(data: unknown): data is Operation {
  if (!Array.isArray(data)) return false;
  const [type, first, second, value, ttlMs] = data;
  if (type === 'increment') return Number.isFinite(first) && second >= 0;
  const isWrite = isStamp(first) && typeof second === 'string';
  if (type === 'set' || type === 'add' || type === 'fill')
    return isWrite && isValue(value) && ttlMs >= 0;
  if (type === 'take' || type === 'delete') return isWrite;
  return ['get', 'has', 'count', 'lease', 'decrement'].includes(type);
}

/** Whether an operation concerns only the counter of a key, which merges whatever happened elsewhere. */
export function isCounting([type]: Operation): boolean {
  return type === 'increment' || type === 'decrement' || type === 'count';
}

function countOf(entry: Entry, now: number): Count {
  const leftMs = Math.max(0, entry.expiresAt - now - ROUNDING_ERROR_MS);
  return [Number(readEntry(entry)), Math.ceil(leftMs)];
}
