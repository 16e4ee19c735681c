import { LATE_MS } from '../late-heartbeat.ts';
import type { Conditions } from './conditions.ts';
import { type Settings, valuesOf } from './knobs.ts';
import type { Measured } from './measure.ts';
import { missProbability } from './miss-probability.ts';
import { scaledPushPullMs } from './model/model.ts';

/** The expected age is the largest that any member sees in this time. */
const HORIZON_MS = 3_600_000;
const STEP_MS = 100;
/** From this number of late deliveries on, a run's own rate counts if it is higher, as with heavy packet loss. */
const ENOUGH_MISSES = 20;

/**
 * The age of the oldest heartbeat in an hour. A missed heartbeat adds a whole period to it, and is too rare to show
 * reliably in a run, least of all in the short run of a large cluster. So misses are calculated, and only delays measured.
 */
export function expectedOldestMs(conditions: Conditions, measured: Measured): number {
  const { nodes, heartbeatPeriodMs: periodMs } = conditions;
  const { settings, heartbeats, missed, oldestMs, p99Ms, overflows = 0 } = measured;
  const isSlow = overflows > 0 || p99Ms >= LATE_MS;
  const hasRate = !isSlow && missed * heartbeats * (nodes - 1) >= ENOUGH_MISSES;
  const overdueMs = longestOverdueMs(conditions, settings, hasRate ? missed : 0);
  if (overdueMs === 0) return oldestMs;
  return Math.max(periodMs + overdueMs + p99Ms, isSlow ? oldestMs : 0);
}

/** The longest wait for an overdue heartbeat that is expected once in an hour. 0 if no miss is. */
function longestOverdueMs(conditions: Conditions, settings: Settings, seenMiss: number): number {
  const { nodes, instances = nodes, heartbeatPeriodMs: periodMs } = conditions;
  const miss = Math.max(missProbability(conditions, settings), seenMiss);
  const deliveries = (instances * (nodes - 1) * HORIZON_MS) / periodMs;
  const pushPullMs = scaledPushPullMs(valuesOf(settings), nodes) || Number.POSITIVE_INFINITY;
  // The member's own push/pull comes at a fixed interval, and those of others reach it at random.
  const unrepaired = (ms: number): number =>
    Math.max(0, 1 - ms / pushPullMs) * Math.exp(-ms / pushPullMs);
  const occurrences = (ms: number): number =>
    deliveries * miss ** Math.ceil(ms / periodMs) * unrepaired(ms);
  let overdueMs = 0;
  while (overdueMs < HORIZON_MS && occurrences(overdueMs + STEP_MS) >= 1) overdueMs += STEP_MS;
  return overdueMs;
}
