/**
 * Hits of longer keys always go to the key's owner. That bounds the size of the lists of keys that members exchange.
 */
export const MAX_KEY_LENGTH = 200;
/** The largest share. It bounds the hits that go uncounted if a member crashes, and the size of one report. */
const MAX_SHARE = 250;

/** A rate limit. Members use escrow only while all of them have the same limit and window. */
export interface Terms {
  readonly limit: number;
  readonly windowMs: number;
}

/** The *reserve*: how many hits of a key all members together may allow without asking its owner. */
function reserveOf({ limit }: Terms): number {
  return Math.floor(limit / 4);
}

/** The *threshold*. Up to this count, a key stays within its limit even if every member uses its whole share. */
export function thresholdOf(terms: Terms): number {
  return terms.limit - reserveOf(terms);
}

/** The *share*: how many hits of a key one member may allow before it has reported them. The key's owner needs none. */
export function shareOf(terms: Terms, members: number): number {
  return Math.min(MAX_SHARE, Math.floor(reserveOf(terms) / Math.max(1, members - 1)));
}
