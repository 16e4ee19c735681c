import { heapOfText } from '../../memory/budget.ts';
import type { Completion } from './completions.ts';
import { isLater, type Share, withoutDuplicates } from './share.ts';
import { type Value, valueBytes } from './value.ts';

/** The heap that an entry, and each share of a counter, takes beside the id and the value. */
const ENTRY_BYTES = 190;
const SHARE_BYTES = 110;
/** The encoded size of a completion record beside its caller and its result. */
const COMPLETION_BYTES = 30;
/** Stamps have a fraction, so two clocks can round one instant differently. */
const WINDOW_SLACK_MS = 1;

/**
 * The state of a key, as a CRDT: a last-writer-wins register, and a PN-counter of the increments since it was written. With
 * neither a value nor shares, it is a tombstone.
 */
export interface Entry {
  /** The register's timestamp, by the write clock. 0 for a counter that has only been incremented. */
  readonly stamp: number;
  readonly value: Value | undefined;
  readonly shares: readonly Share[] | undefined;
  /** When it expires or the tombstone is purged, as `Clock.now`. Infinity: never. */
  readonly expiresAt: number;
  /** When a counter expires by the write clock. Shares from then on belong to the next window. */
  readonly windowEnd: number;
  /**
   * The completion record of each caller's last write, kept until the caller has the answer. The records belong to the
   * register: if a write loses a merge, its record is dropped too, and a retry is carried out again.
   */
  completions: readonly Completion[] | undefined;
  /** The token of a `fill` that is loading the value. The next write removes it. */
  readonly lease: string | undefined;
}

export function register(
  stamp: number,
  value: Value | undefined,
  expiresAt: number,
  completions?: readonly Completion[],
): Entry {
  return {
    stamp,
    value,
    shares: undefined,
    expiresAt,
    windowEnd: Number.POSITIVE_INFINITY,
    completions,
    lease: undefined,
  };
}

export function isTombstone({ value, shares }: Entry): boolean {
  return value === undefined && shares === undefined;
}

/**
 * Whether a write or delete that this member has missed could have outdated the entry. Counters are exempt, because
 * they always merge.
 */
export function canGoStale({ value, shares, lease }: Entry): boolean {
  return shares === undefined && (value !== undefined || lease !== undefined);
}

/** The value that a reader gets. */
export function readEntry({ value, shares }: Entry): Value | undefined {
  if (shares === undefined || (value !== undefined && typeof value !== 'number')) return value;
  let total = value ?? 0;
  for (const share of shares) total += share.count;
  return total;
}

export function latestStamp({ stamp, shares }: Entry): number {
  return shares?.reduce((latest, share) => Math.max(latest, share.stamp), stamp) ?? stamp;
}

/**
 * The bytes of an entry that count against `maxBytes`. Completion records are left out, since they last about a second.
 */
export function bytesOf(id: string, { value, shares }: Entry): number {
  const bytes = typeof value === 'string' ? heapOfText(value) : valueBytes(value);
  return ENTRY_BYTES + heapOfText(id) + SHARE_BYTES * (shares?.length ?? 0) + bytes;
}

/** The estimated size of an entry in a message. */
export function messageBytesOf(id: string, { value, shares, completions }: Entry): number {
  let bytes = ENTRY_BYTES + id.length + SHARE_BYTES * (shares?.length ?? 0) + valueBytes(value);
  for (const { caller, result } of completions ?? [])
    bytes += COMPLETION_BYTES + caller.length + valueBytes(result);
  for (const { repeats } of shares ?? []) bytes += SHARE_BYTES * (repeats?.length ?? 0);
  return bytes;
}

/**
 * Folds a counter's shares into its register. Older copies of those shares lose against the new timestamp, so they are
 * not counted twice. Increments that their owners add to them later are not counted at all.
 *
 * @param kept how many of the latest shares stay as they are
 */
export function compacted(entry: Entry, kept = 0): Entry {
  const all = entry.shares?.toSorted((one, other) => one.stamp - other.stamp) ?? [];
  const stamp = Math.max(entry.stamp, all.at(-1 - kept)?.stamp ?? 0);
  const value = readEntry({ ...entry, shares: all.filter((share) => share.stamp <= stamp) });
  const shares = all.filter((share) => share.stamp > stamp);
  return { ...entry, stamp, value, shares: shares.length > 0 ? shares : undefined };
}

/**
 * Merges two entries. The merge is idempotent, and commutative unless two values have the same timestamp. Returns
 * `ours` if `theirs` is an older register.
 */
export function merge(ours: Entry, theirs: Entry): Entry {
  const isNewer =
    theirs.stamp > ours.stamp ||
    (theirs.stamp === ours.stamp && theirs.value === undefined && ours.value !== undefined);
  const base = isNewer ? theirs : ours;
  const shares: Share[] = [];
  let expiresAt = Number.POSITIVE_INFINITY;
  let windowEnd = Number.POSITIVE_INFINITY;
  for (const [entry, other] of [
    [ours, theirs],
    [theirs, ours],
  ] as const) {
    if (isLaterWindow(other, entry)) continue;
    for (const share of entry.shares ?? []) {
      if (share.stamp <= base.stamp) continue;
      const at = shares.findIndex(
        ({ owner, stamp }) => owner === share.owner && stamp === share.stamp,
      );
      if (isLater(share, shares[at])) shares[at < 0 ? shares.length : at] = share;
      // The window began with the earliest hit.
      expiresAt = Math.min(expiresAt, entry.expiresAt);
      windowEnd = Math.min(windowEnd, entry.windowEnd);
    }
  }
  if (shares.length === 0) return base;
  const { stamp, value, completions } = base;
  return {
    stamp,
    value,
    shares: shares.length > 1 ? shares.map(withoutDuplicates) : shares,
    expiresAt: value === undefined ? expiresAt : base.expiresAt,
    windowEnd,
    completions,
    lease: undefined,
  };
}

function isLaterWindow({ shares }: Entry, than: Entry): boolean {
  const beginsAfter = ({ stamp }: Share): boolean => stamp >= than.windowEnd - WINDOW_SLACK_MS;
  return shares?.every(beginsAfter) === true && than.shares?.some(beginsAfter) !== true;
}
