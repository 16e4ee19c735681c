/** One version of one key of one map: a value, or the tombstone of a delete. */
export interface Item {
  readonly map: string;
  readonly key: string;
  /** Orders the versions of the key. Unix milliseconds of the `WriteClock`. */
  readonly stamp: number;
  /** The value; `undefined` in a tombstone. */
  readonly json: string | undefined;
  /** The TTL that the value was written with; 0 if it has none, and after a delete. A `touch` raises it, and the tombstone of an expiry keeps it. */
  readonly ttlMs: number;
  /** When the value expires or the tombstone is purged, by this member's monotonic clock. Infinity: never. */
  readonly endsAt: number;
}

export type Place = Pick<Item, 'map' | 'key'>;

/** Hashes are below this, so that the sum of two is still exact. */
export const HASH_RANGE: number = 2 ** 52;
const WORD = 2 ** 32;

/**
 * Last write wins. All members break ties alike: a delete wins, then the larger
 * JSON text, then the longer TTL, which is all that a `touch` changes.
 */
export function supersedes(theirs: Item, ours: Item): boolean {
  if (theirs.stamp !== ours.stamp) return theirs.stamp > ours.stamp;
  if (theirs.json !== undefined && ours.json !== undefined) {
    return theirs.json === ours.json ? theirs.ttlMs > ours.ttlMs : theirs.json > ours.json;
  }
  return rankOf(theirs) > rankOf(ours);
}

/**
 * Breaks a tie of timestamps. The tombstone of an expiry beats the version that has expired, but not one that a `touch`
 * has extended meanwhile.
 */
export function rankOf({ json, ttlMs }: Pick<Item, 'json' | 'ttlMs'>): number {
  if (json !== undefined) return ttlMs;
  return ttlMs === 0 ? Number.POSITIVE_INFINITY : ttlMs + 0.5;
}

/** The hash of a key, which is the same for all its versions and on all members. Part of the wire format. */
export function hashOfKey({ map, key }: Pick<Item, 'map' | 'key'>): number {
  return hashOf(key, hashOf(map, 0));
}

/** The hash of a version. It covers every field that {@link supersedes} compares. Part of the wire format. */
export function hashOfVersion({ stamp, ttlMs, json = '' }: Item, keyHash: number): number {
  return hashOf(json, fold(fold(keyHash, stamp), ttlMs));
}

function fold(hash: number, number: number): number {
  return finish(hash ^ number, (hash / WORD) ^ mix(number / WORD));
}

/** Two multiply-and-rotate lanes over the UTF-16 code units, each finished with MurmurHash3's mixer. Not cryptographic. */
function hashOf(text: string, seed: number): number {
  let low = seed ^ text.length;
  let high = (seed / WORD) ^ 0x9e3779b9;
  for (let at = 0; at < text.length; at += 1) {
    const unit = text.charCodeAt(at);
    low = Math.imul(((low << 5) | (low >>> 27)) ^ unit, 0xcc9e2d51);
    high = Math.imul(((high << 13) | (high >>> 19)) ^ unit, 0x1b873593);
  }
  return finish(low, high);
}

function finish(low: number, high: number): number {
  const mixed = mix(low ^ mix(high));
  return (mix(high ^ mixed) >>> 12) * WORD + (mixed >>> 0);
}

function mix(word: number): number {
  const first = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}
