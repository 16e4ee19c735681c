import type { FreshnessOptions } from '../lookup/freshness.ts';
import { HEARTBEAT_RESOLUTION_MS } from './contradictions.ts';
import type { LifecyclerConfig } from './types.ts';

/**
 * How long a heartbeat may take to reach all members in vectors. The timeout must have room for a delayed heartbeat, for the
 * loss of the next, and for noticing that. And a delay must not look like a clock that is behind. R-38, K-81
 */
export function vectorDelayMs(config: FreshnessOptions & LifecyclerConfig): number {
  const { heartbeatPeriodMs, maxHeartbeatBehindMs = Number.POSITIVE_INFINITY } = config;
  const timeoutMs = config.heartbeatTimeoutMs || Number.POSITIVE_INFINITY;
  const spareMs = timeoutMs - 2 * heartbeatPeriodMs - HEARTBEAT_RESOLUTION_MS;
  return Math.min(spareMs / 2, maxHeartbeatBehindMs - HEARTBEAT_RESOLUTION_MS);
}
