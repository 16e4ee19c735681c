/** A longer key is always counted at its owner, which bounds the size of a list of keys. */
export const MAX_KEY_LENGTH = 200;
/** Bounds what a crash loses, and the size of a settlement. */
const MAX_SHARE = 250;

/** A rate limit. Escrow is used only while all members have the same. */
export interface Terms {
  readonly limit: number;
  readonly windowMs: number;
}

/** The hits that all shares together may hold. */
function reserveOf({ limit }: Terms): number {
  return Math.floor(limit / 4);
}

/** Up to this count, a key stays within its limit even if every share is spent. */
export function thresholdOf(terms: Terms): number {
  return terms.limit - reserveOf(terms);
}

/** How many unsettled hits of a key one member may hold. The key's owner needs no share. */
export function shareOf(terms: Terms, members: number): number {
  return Math.min(MAX_SHARE, Math.floor(reserveOf(terms) / Math.max(1, members - 1)));
}
