/** A heartbeat's timestamp has whole seconds, so it can look this much older than it is. */
export const HEARTBEAT_RESOLUTION_MS = 1000;

/**
 * The time between heartbeats, or 0 for none. The minimum is a second: each heartbeat needs a newer timestamp in whole
 * seconds, so faster heartbeats would run ahead of the clock.
 */
export function effectivePeriodMs(periodMs: number): number {
  return periodMs === 0 ? 0 : Math.max(periodMs, HEARTBEAT_RESOLUTION_MS);
}
