/** How far ahead of its own clock a member of Pyroscope 2.5 lets an entry be dated. R-96 */
const MAX_AHEAD_S = 600;

/**
 * The *horizon* is the latest timestamp that counts as plausible. A merge ignores an incoming entry that is dated after
 * it, and lets any other entry replace a stored one that is. Without a horizon, the later timestamp always wins.
 */
export interface HorizonOption {
  /** Asked for each value that is decoded. The answer applies to the merge of that value. Default: no horizon. */
  readonly horizonUnixS?: () => number | undefined;
}

/** The horizon of a member of Pyroscope 2.5 whose clock shows this time. */
export function horizonAt(nowUnixMs: number): number {
  return Math.floor(nowUnixMs / 1000) + MAX_AHEAD_S;
}
