import { DEFAULT_SETTINGS, KNOBS, nameOf, type Settings, settingsWith } from './knobs.ts';

/** What to measure for a recommendation. */
export interface Plan {
  readonly settings: readonly Settings[];
  /** Seeds with which every setting is screened. */
  readonly seeds: number;
  /** Seeds with which the defaults and the best settings are measured. */
  readonly finalSeeds: number;
  /** Number of heartbeat periods to measure in each run. */
  readonly periods: number;
  /** What is left out because the cluster is large; empty for a small one. */
  readonly reduced: string;
}

/** Up to this number of nodes, all settings are measured. */
const WIDE_NODES = 25;
/** Up to this number of nodes, fewer combinations are measured. */
const MIDDLE_NODES = 60;
/** Up to this number of nodes, each knob is changed alone in both directions; in larger clusters only in one. */
const NARROW_NODES = 150;
/** Larger clusters take too long. Measure one of this size, and scale the bytes by the number of nodes. */
export const MAX_NODES = 500;
/** Number of heartbeats to measure for each setting. Small clusters get more seeds for that. */
const HEARTBEATS_WANTED = 100;
const PERIODS = 3;
const MAX_SEEDS = 5;
/** With fewer seeds, hardly any gain stands out of the noise. */
const MIN_FINAL_SEEDS = 3;

/** Promising combinations. */
const CORNERS: readonly Settings[] = [
  settingsWith({ gossip_interval: '100ms', retransmit_factor: '2', pull_push_interval: '10s' }),
  settingsWith({ gossip_interval: '100ms', gossip_nodes: '5' }),
  settingsWith({ gossip_interval: '500ms', pull_push_interval: '1m' }),
  settingsWith({ gossip_interval: '100ms', retransmit_factor: '6' }),
];

const WIDE_CORNERS: readonly Settings[] = [
  settingsWith({ gossip_interval: '100ms', gossip_nodes: '5', retransmit_factor: '6' }),
  settingsWith({ gossip_interval: '50ms', gossip_nodes: '5' }),
  settingsWith({ gossip_interval: '500ms', retransmit_factor: '2', pull_push_interval: '10s' }),
  settingsWith({ gossip_interval: '100ms', pull_push_interval: '10s' }),
];

/** The plan for a number of nodes. With `seeds`, every setting is measured with that many. */
export function planFor(nodes: number, seeds?: number): Plan {
  const usual = Math.ceil(HEARTBEATS_WANTED / (nodes * PERIODS));
  const own = {
    seeds: seeds ?? Math.max(1, Math.min(MAX_SEEDS, usual)),
    finalSeeds: seeds ?? (nodes <= MIDDLE_NODES ? MAX_SEEDS : MIN_FINAL_SEEDS),
  };
  if (nodes <= WIDE_NODES) {
    const settings = [...star(), ...CORNERS, ...WIDE_CORNERS];
    return { settings, ...own, periods: PERIODS, reduced: '' };
  }
  if (nodes <= MIDDLE_NODES) {
    const settings = [...star(), ...CORNERS];
    const reduced = `more than ${WIDE_NODES} nodes: ${settings.length} settings are tried, not ${settings.length + WIDE_CORNERS.length}`;
    return { settings, ...own, periods: PERIODS, reduced };
  }
  const narrow = nodes > NARROW_NODES;
  const settings = narrow ? [DEFAULT_SETTINGS, ...moves('sooner')] : star();
  const reduced = narrow
    ? `more than ${NARROW_NODES} nodes: each knob is moved alone and one way, and two heartbeat periods are measured`
    : `more than ${MIDDLE_NODES} nodes: each knob is moved alone, and two heartbeat periods are measured`;
  return { settings, ...own, periods: 2, reduced };
}

/** The defaults, and each knob changed alone in both directions. */
function star(): readonly Settings[] {
  return [DEFAULT_SETTINGS, ...moves('sooner'), ...moves('cheaper')];
}

function moves(direction: 'sooner' | 'cheaper'): readonly Settings[] {
  return KNOBS.map((knob) => settingsWith({ [nameOf(knob.yamlPath)]: knob[direction] }));
}
