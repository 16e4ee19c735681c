import { PROPAGATION_MS } from '../../checks/ring-figures.ts';
import type { HeartbeatWindow } from '../sweep/heartbeat-watch.ts';
import type { Conditions } from './conditions.ts';
import {
  DEFAULT_SETTINGS,
  type Settings,
  type SettingValues,
  settingsOf,
  valuesOf,
} from './knobs.ts';

/** What to measure for a recommendation. */
export interface Plan {
  /** The current ones first. */
  readonly settings: readonly Settings[];
  /** Seeds with which every setting is screened. */
  readonly seeds: number;
  /** Seeds with which the current and the best settings are measured. */
  readonly finalSeeds: number;
  readonly window: HeartbeatWindow;
  readonly durationMs: number;
}

/** The model's time and memory grow with the square of the members. */
export const MAX_NODES = 2000;
/** Up to this number of nodes, runs are so short that every setting gets all seeds. */
const SMALL_NODES = 150;
/** With fewer seeds, hardly any gain stands out of the noise. */
const MIN_FINAL_SEEDS = 3;
const SMALL_SEEDS = 5;
/** The queues have filled by then. */
const WARM_UP_MS = 3000;
/** A run measures about this many deliveries, within the limits of its window. */
const DELIVERIES = 300_000;
const MAX_WINDOW_MS = 60_000;
/** Small clusters get a longer window, so that rare misses show. */
const MEMBER_SECONDS = 6000;
const MIN_WINDOW_MS = 5000;

/** The plan for a cluster. With `seeds`, every setting is measured with that many. */
export function planFor(conditions: Conditions, current: Settings, seeds?: number): Plan {
  const { nodes, instances = nodes, heartbeatPeriodMs } = conditions;
  const isSmall = nodes <= SMALL_NODES;
  const wantedMs = Math.ceil((DELIVERIES * heartbeatPeriodMs) / (nodes * instances) / 1000) * 1000;
  const longestMs = Math.max(MAX_WINDOW_MS, 1000 * Math.round(MEMBER_SECONDS / nodes));
  const untilMs = WARM_UP_MS + Math.max(MIN_WINDOW_MS, Math.min(longestMs, wantedMs));
  return {
    settings: candidates(current),
    seeds: seeds ?? (isSmall ? SMALL_SEEDS : 1),
    finalSeeds: seeds ?? (isSmall ? SMALL_SEEDS : MIN_FINAL_SEEDS),
    window: { fromMs: WARM_UP_MS, untilMs },
    // Long enough for the last measured heartbeat to break the criterion.
    durationMs: untilMs + PROPAGATION_MS + 1000,
  };
}

/** The current settings, each knob moved alone, the defaults, and the most reliable and the cheapest combination. */
function candidates(current: Settings): readonly Settings[] {
  const now = valuesOf(current);
  const factor = now.retransmitFactor;
  const faster = { intervalMs: Math.max(10, Math.round(now.intervalMs / 2)) };
  const slower = { intervalMs: Math.round(now.intervalMs * 2.5) };
  const repairs = {
    pushPullMs: Math.max(1000, Math.round((now.pushPullMs || 90_000) / 3000) * 1000),
  };
  const fewer = { retransmitFactor: Math.max(1, factor - 1) };
  const fewest = { retransmitFactor: Math.max(1, Math.floor(factor / 2)) };
  const changes: readonly Partial<SettingValues>[] = [
    faster,
    { fanout: now.fanout + 2 },
    repairs,
    { pushPullMs: now.pushPullMs * 2 },
    { retransmitFactor: factor + 1 },
    { retransmitFactor: factor + 2 },
    fewer,
    { ...fewest, ...repairs },
    { ...fewest, ...slower },
    { ...faster, ...repairs, retransmitFactor: factor + 4 },
  ];
  const all = [
    current,
    ...changes.map((change) => settingsOf({ ...now, ...change })),
    DEFAULT_SETTINGS,
  ];
  return all.filter((one, at) => all.findIndex((other) => other.join() === one.join()) === at);
}
