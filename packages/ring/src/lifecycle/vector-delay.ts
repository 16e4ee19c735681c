import type { Logger } from '@ml/runtime';
import type { FreshnessOptions } from '../lookup/freshness.ts';
import { effectivePeriodMs, HEARTBEAT_RESOLUTION_MS } from './period.ts';
import type { LifecyclerConfig } from './types.ts';

/** If heartbeats must arrive sooner than this, the store broadcasts them instead of sending them in heartbeat vectors. */
const MIN_DELAY_MS = 1000;

/**
 * How long a heartbeat may take to reach all members when it travels in heartbeat vectors (compact batches of
 * heartbeats). Two limits apply, and the result is the smaller:
 * - The heartbeat timeout must cover one period plus twice this delay. The factor of two is for network faults, during
 *   which vectors spread more slowly until members send them to more peers.
 * - The delay must stay below `maxHeartbeatBehindMs`, or a late heartbeat would look like one from a clock that is
 *   behind.
 *
 * Warns if the settings leave too little time for vectors. R-38, K-81
 */
export function vectorDelayMs(
  ring: string,
  config: FreshnessOptions & LifecyclerConfig,
  log: Pick<Logger, 'warn'>,
): number {
  const { heartbeatPeriodMs, maxHeartbeatBehindMs = Number.POSITIVE_INFINITY } = config;
  const undelayedAgeMs = effectivePeriodMs(heartbeatPeriodMs) + HEARTBEAT_RESOLUTION_MS;
  const byTimeoutMs =
    ((config.heartbeatTimeoutMs || Number.POSITIVE_INFINITY) - undelayedAgeMs) / 2;
  const byClocksMs = maxHeartbeatBehindMs - HEARTBEAT_RESOLUTION_MS;
  const delayMs = Math.min(byTimeoutMs, byClocksMs);
  if (heartbeatPeriodMs > 0 && delayMs < MIN_DELAY_MS) {
    const needed = {
      ...(byTimeoutMs < MIN_DELAY_MS && { heartbeatTimeoutMs: undelayedAgeMs + 2 * MIN_DELAY_MS }),
      ...(byClocksMs < MIN_DELAY_MS && {
        maxHeartbeatBehindMs: HEARTBEAT_RESOLUTION_MS + MIN_DELAY_MS,
      }),
    };
    log.warn(
      { ring, ...needed },
      "heartbeats are broadcast, which takes much more traffic: raise the named setting to at least this value, or choose heartbeats: 'broadcast'",
    );
  }
  return delayMs;
}
