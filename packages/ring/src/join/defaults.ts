import { HEARTBEAT_RESOLUTION_MS } from '../lifecycle/period.ts';
import type { LifecyclerConfig } from '../lifecycle/types.ts';
import { CLOCK_TOLERANCE_MS } from '../lookup/freshness.ts';
import { HEARTBEATS_PER_TIMEOUT } from '../lookup/heartbeat-pace.ts';
import type { RingConfig } from '../lookup/view.ts';

/**
 * The defaults of the `-ring.*` flags: how a ring is read, and how an instance is kept in it. They equal the defaults
 * of dskit's lifecycler, the component that keeps an instance in a ring. Only the replication factor differs: ours is
 * 1. R-50
 */
export const RING_DEFAULTS: RingConfig & LifecyclerConfig = {
  replicationFactor: 1,
  zoneAwarenessEnabled: false,
  excludedZones: [],
  heartbeatTimeoutMs: 60_000,
  numTokens: 128,
  heartbeatPeriodMs: 5000,
  joinAfterMs: 0,
  observePeriodMs: 0,
  minReadyDurationMs: 15_000,
  finalSleepMs: 0,
  unregisterOnShutdown: true,
  readinessCheckRingHealth: true,
};

/**
 * The defaults of `joinRing()`. They give a key a new owner within 15 seconds of a crash: a heartbeat every 2 s, and a
 * timeout of 10 s. The timestamps of an instance whose clock is off by more than 3 s are not trusted. R-52
 */
const JOIN_DEFAULTS: RingConfig & LifecyclerConfig = {
  ...RING_DEFAULTS,
  replicationFactor: 3,
  heartbeatTimeoutMs: 10_000,
  heartbeatPeriodMs: 2000,
  minReadyDurationMs: 0,
  maxHeartbeatAheadMs: CLOCK_TOLERANCE_MS,
  maxHeartbeatBehindMs: CLOCK_TOLERANCE_MS,
};

/**
 * The settings of `joinRing()`. The heartbeat timeout must fit two heartbeat periods. If only one of these two settings
 * is given, and the default of the other would break that rule, the other is derived from the given one. R-52
 */
export function withJoinDefaults(
  given: Partial<RingConfig & LifecyclerConfig>,
): RingConfig & LifecyclerConfig {
  const all = { ...JOIN_DEFAULTS, ...given };
  const { heartbeatPeriodMs: periodMs, heartbeatTimeoutMs: timeoutMs } = all;
  if (!(timeoutMs > 0 && 2 * periodMs > timeoutMs)) return all;
  return {
    ...all,
    heartbeatTimeoutMs: periodMs * HEARTBEATS_PER_TIMEOUT,
    heartbeatPeriodMs: Math.max(timeoutMs / HEARTBEATS_PER_TIMEOUT, HEARTBEAT_RESOLUTION_MS),
    ...given,
  };
}
