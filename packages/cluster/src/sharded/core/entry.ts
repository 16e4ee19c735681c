import { utf8Length } from '@ml/wire';
import { heapBytesOf } from '../../memory/budget.ts';

/** The heap that an entry, and each share of a counter, takes beside the id and the value. */
const ENTRY_BYTES = 190;
const SHARE_BYTES = 110;
/** Stamps have a fraction, so two clocks can round one instant differently. */
const WINDOW_SLACK_MS = 1;

/** Bytes hold any other value, as MessagePack. */
export type Value = string | number | Uint8Array;

/** What one owner has added to a counter since `stamp`. Only that owner changes it, and raises `revision` each time. */
type Share = [owner: string, stamp: number, count: number, revision: number];

/** Lets the next owner answer the retry of a write with its first result. */
export type Receipt = readonly [request: string, taken: Value];

/**
 * The state of a key, as a CRDT: a last-writer-wins register, and a PN-counter of the increments since it was written. With
 * neither a value nor shares, it is a tombstone.
 */
export interface Entry {
  /** By the write clock. 0 for a counter that nothing was written before. */
  readonly stamp: number;
  readonly value: Value | undefined;
  readonly shares: Share[] | undefined;
  /** When it expires or the tombstone is purged, as `Clock.now`. Infinity: never. */
  readonly expiresAt: number;
  /** When a counter expires by the write clock. Shares from then on belong to the next window. */
  readonly windowEnd: number;
  receipt: Receipt | undefined;
}

/** An entry between members. It has the time that is left, because clocks differ. `null` stands for `undefined`. */
export type WireEntry = readonly [
  id: string,
  stamp: number,
  value: Value | null,
  shares: readonly Share[] | null,
  leftMs: number,
  windowEnd: number,
  receipt: Receipt | null,
];

export function register(
  stamp: number,
  value: Value | undefined,
  expiresAt: number,
  receipt?: Receipt,
): Entry {
  return {
    stamp,
    value,
    shares: undefined,
    expiresAt,
    windowEnd: Number.POSITIVE_INFINITY,
    receipt,
  };
}

export function isTombstone({ value, shares }: Entry): boolean {
  return value === undefined && shares === undefined;
}

/** The value that a reader gets. */
export function readEntry({ value, shares }: Entry): Value | undefined {
  if (shares === undefined || (value !== undefined && typeof value !== 'number')) return value;
  let total = value ?? 0;
  for (const share of shares) total += share[2];
  return total;
}

export function latestStamp({ stamp, shares = [] }: Entry): number {
  return shares.reduce((latest, share) => Math.max(latest, share[1]), stamp);
}

export function bytesOf(id: string, { value, shares }: Entry): number {
  return ENTRY_BYTES + id.length + SHARE_BYTES * (shares?.length ?? 0) + valueBytes(value);
}

export function valueBytes(value: Value | undefined): number {
  if (typeof value === 'string') return heapBytesOf(value.length, utf8Length(value));
  return typeof value === 'object' ? value.length : 0;
}

/** Idempotent, and commutative but for a tie of two values. Returns `ours` if `theirs` is an older register. */
export function merge(ours: Entry, theirs: Entry): Entry {
  const isNewer =
    theirs.stamp > ours.stamp ||
    (theirs.stamp === ours.stamp && theirs.value === undefined && ours.value !== undefined);
  const base = isNewer ? theirs : ours;
  const shares: Share[] = [];
  let { expiresAt, windowEnd } = register(0, undefined, Number.POSITIVE_INFINITY);
  for (const [entry, other] of [
    [ours, theirs],
    [theirs, ours],
  ] as const) {
    if (isLaterWindow(other, entry)) continue;
    for (const share of entry.shares ?? []) {
      if (share[1] <= base.stamp) continue;
      const at = shares.findIndex(([owner, stamp]) => owner === share[0] && stamp === share[1]);
      if (share[3] > (shares[at]?.[3] ?? -1)) shares[at < 0 ? shares.length : at] = share;
      // The window began with the earliest hit.
      expiresAt = Math.min(expiresAt, entry.expiresAt);
      windowEnd = Math.min(windowEnd, entry.windowEnd);
    }
  }
  if (shares.length === 0) return base;
  const { stamp, value, receipt } = base;
  return {
    stamp,
    value,
    shares,
    expiresAt: value === undefined ? expiresAt : base.expiresAt,
    windowEnd,
    receipt,
  };
}

export function toWire(id: string, entry: Entry, now: number): WireEntry {
  const { stamp, value = null, shares = null, expiresAt, windowEnd, receipt = null } = entry;
  return [id, stamp, value, shares, expiresAt - now, windowEnd, receipt];
}

/** Undefined if it is malformed. */
export function fromWire(
  wire: unknown,
  now: number,
): readonly [id: string, entry: Entry] | undefined {
  const [id, stamp, value, shares, leftMs, windowEnd, receipt]: readonly unknown[] = Array.isArray(
    wire,
  )
    ? wire
    : [];
  const hasTimes =
    isStamp(stamp) &&
    typeof leftMs === 'number' &&
    leftMs > Number.NEGATIVE_INFINITY &&
    typeof windowEnd === 'number';
  const hasShares = Array.isArray(shares) && shares.length > 0 && shares.every(isShare);
  if (typeof id !== 'string' || !hasTimes || !(hasShares || shares === null)) return undefined;
  if (value !== null && !isValue(value)) return undefined;
  const hasReceipt =
    Array.isArray(receipt) && typeof receipt[0] === 'string' && isValue(receipt[1]);
  const entry: Entry = {
    stamp,
    value: value === null ? undefined : detached(value),
    shares: hasShares ? shares : undefined,
    expiresAt: now + leftMs,
    windowEnd,
    receipt: hasReceipt ? [receipt[0], receipt[1]] : undefined,
  };
  return [id, entry];
}

export function isValue(value: unknown): value is Value {
  return typeof value === 'string' || typeof value === 'number' || value instanceof Uint8Array;
}

/** The latest time that a `Date` holds. Later stamps could not be raised. */
export function isStamp(value: unknown): value is number {
  return typeof value === 'number' && value >= 0 && value <= 8.64e15;
}

/** Bytes that arrive are a view of their whole message. */
export function detached(value: Value): Value {
  return typeof value === 'object' && value.length < value.buffer.byteLength
    ? new Uint8Array(value)
    : value;
}

function isShare(share: unknown): share is Share {
  return (
    Array.isArray(share) &&
    typeof share[0] === 'string' &&
    isStamp(share[1]) &&
    Number.isFinite(share[2]) &&
    Number.isSafeInteger(share[3])
  );
}

function isLaterWindow({ shares }: Entry, than: Entry): boolean {
  const beginsAfter = (share: Share): boolean => share[1] >= than.windowEnd - WINDOW_SLACK_MS;
  return shares?.every(beginsAfter) === true && than.shares?.some(beginsAfter) !== true;
}
