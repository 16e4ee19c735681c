import { MAX_HEARTBEAT_AHEAD_MS } from '../lookup/freshness.ts';

/**
 * Heartbeats are times in whole seconds, and a merge takes an entry only if its heartbeat is newer. So each own write is
 * stamped at least one second later than the last one, and many writes in a short time run ahead of the clock. R-45
 *
 * Up to this many seconds ahead a plain heartbeat is still written. Beyond that it is left out until the clock has caught
 * up: the entry looks fresh to others all the while.
 */
export const MAX_STAMP_AHEAD_S = 10;

/** The stamp of an own write: the time now, or a second after the stored stamp if that is later. */
export function nextStamp(nowUnixMs: number, storedUnixS: number): number {
  return Math.max(Math.floor(nowUnixMs / 1000), storedUnixS + 1);
}

/**
 * Whether a plain heartbeat with this stamp is left out.
 * @param maxAheadMs how far ahead readers trust a stamp. Beyond that only a newer one tells them that the instance is
 * alive, so heartbeats are written again from half of it on, because clocks differ. R-45
 */
export function isTooFarAhead(
  stampUnixS: number,
  nowUnixMs: number,
  maxAheadMs: number = MAX_HEARTBEAT_AHEAD_MS,
): boolean {
  const aheadS = stampUnixS - Math.floor(nowUnixMs / 1000);
  return aheadS > MAX_STAMP_AHEAD_S && aheadS * 1000 <= maxAheadMs / 2;
}
