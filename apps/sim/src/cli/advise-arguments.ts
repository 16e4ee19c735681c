import { defaultsOf } from '@ml/config/internal';
import { SimUsageError } from '../errors.ts';
import type { Conditions } from '../studies/advise/conditions.ts';
import { DEFAULT_SETTINGS, type Settings, settingsOf, valuesOf } from '../studies/advise/knobs.ts';
import type { KnownCluster } from '../studies/advise/known-cluster.ts';
import { MAX_NODES } from '../studies/advise/plan.ts';
import { simSection } from '../world/servers/config.ts';
import type { Flags, FlagTable } from './flags.ts';
import { productFlags } from './product-input.ts';

/** The arguments of `ml-sim advise`. */
export interface AdviseArguments {
  readonly conditions: Conditions;
  /** Bytes per second that a node may send; undefined for no limit. */
  readonly maxBytesPerSecond: number | undefined;
  /** Undefined: depends on the number of nodes. */
  readonly seeds: number | undefined;
  /** What the cluster runs with now. */
  readonly current: Settings;
  readonly notes: readonly string[];
  readonly json: string | undefined;
}

const DEFAULT_RTT_MS = 1;
const MAX_RTT_MS = 2000;
/** Heartbeats have a resolution of one second. */
const MIN_PERIOD_MS = 2000;
const MAX_PERIOD_MS = 300_000;
const MAX_LOSS = 0.5;
const MAX_TOKENS = 4096;
const DEFAULT_PERIOD_MS = 15_000;

/** The flags of `ml-sim advise`. */
export const adviseFlags: FlagTable = {
  observer: {
    value: 'URL',
    help: 'An ml-server in the cluster. It knows members, rings, zones and settings.',
  },
  ...productFlags,
  nodes: {
    value: 'N',
    help: `Number of members, at most ${MAX_NODES}. Required without --observer or manifests.`,
  },
  zones: { value: 'N', help: 'Number of zones. Default 1.' },
  rtt: { value: '1ms', help: 'Round-trip time between two nodes. Default 1ms.' },
  'zone-rtt': { value: '2ms', help: 'Round-trip time between two zones. Default: as --rtt.' },
  loss: { value: '0.1%', help: 'Packet loss. Default 0%.' },
  bandwidth: {
    value: '50kB/s',
    help: 'Outbound bandwidth budget of each node. Default: no limit.',
  },
  'heartbeat-period': { value: '15s', help: 'Time between heartbeats. Default 15s.' },
  tokens: { value: 'N', help: 'Tokens of each instance. Default 128.' },
  grafana: { help: 'The nodes are Pyroscope, Mimir, Loki or Tempo, and not ml-server.' },
  'gossip-interval': { value: '200ms', help: 'The current -memberlist.gossip-interval.' },
  'gossip-nodes': { value: 'N', help: 'The current -memberlist.gossip-nodes.' },
  'pullpush-interval': { value: '30s', help: 'The current -memberlist.pullpush-interval.' },
  'retransmit-factor': { value: 'N', help: 'The current -memberlist.retransmit-factor.' },
  seeds: {
    value: 'N',
    help: 'Runs for each setting. Default: 1 to 5, and at least 3 for those advised.',
  },
  workers: { value: 'N', help: 'Parallel runs. Default: one for each CPU core, from 20 nodes on.' },
  json: { value: 'FILE', help: 'Write all measurements as JSON.' },
};

/** The values that the model can run. */
const RANGES = {
  nodes: { least: 2, most: MAX_NODES },
  'heartbeat-period': { least: MIN_PERIOD_MS, most: MAX_PERIOD_MS },
  tokens: { least: 0, most: MAX_TOKENS },
  'gossip-interval': { least: 10, most: 60_000 },
  'gossip-nodes': { least: 1, most: 50 },
  'pullpush-interval': { least: 0, most: 3_600_000 },
  'retransmit-factor': { least: 1, most: 50 },
} as const;
/** Instances of all rings together. */
const MAX_INSTANCES = 3 * MAX_NODES;

/** Reads the arguments of `advise`. Flags win over what is known of the cluster. @throws {SimUsageError} */
export function adviseArguments(flags: Flags, known?: KnownCluster): AdviseArguments {
  if (flags.positionals.length > 0) {
    throw new SimUsageError(
      'advise takes flags only: name a file with --product-config, or a URL with --observer',
    );
  }
  const now = { ...valuesOf(DEFAULT_SETTINGS), ...known?.settings };
  const current = settingsOf({
    intervalMs: numberOf(flags, 'gossip-interval', now.intervalMs),
    fanout: numberOf(flags, 'gossip-nodes', now.fanout),
    pushPullMs: numberOf(flags, 'pullpush-interval', now.pushPullMs),
    retransmitFactor: numberOf(flags, 'retransmit-factor', now.retransmitFactor),
  });
  return {
    conditions: conditionsOf(flags, known?.conditions ?? {}),
    current,
    maxBytesPerSecond: flags.bytesPerSecond('bandwidth'),
    seeds: flags.number('seeds', { least: 1, most: 100 }),
    notes: known?.notes ?? [],
    json: flags.text('json'),
  };
}

function conditionsOf(flags: Flags, known: Partial<Conditions>): Conditions {
  if (flags.text('nodes') === undefined && known.nodes === undefined) {
    throw new SimUsageError(
      'advise needs --nodes, the number of members in the cluster, or --observer, or manifests as --product-config',
    );
  }
  const nodes = numberOf(flags, 'nodes', known.nodes ?? 0);
  const zones =
    flags.number('zones', { least: 1, most: nodes }) ?? Math.min(nodes, known.zones ?? 1);
  const rtt = { least: 0, most: MAX_RTT_MS };
  const rttMs = flags.duration('rtt', rtt) ?? DEFAULT_RTT_MS;
  const zoneRttMs = flags.duration('zone-rtt', rtt);
  if (zoneRttMs !== undefined && zones === 1) {
    throw new SimUsageError('--zone-rtt applies to nodes in different zones: give --zones too');
  }
  // --nodes beside --observer or manifests asks about the same cluster at another size.
  const scaled = (instances: number): number =>
    Math.ceil((instances * nodes) / (known.nodes ?? nodes));
  const instances = known.instances && scaled(known.instances);
  const otherRings = known.otherRings?.map((ring) => ({
    ...ring,
    instances: scaled(ring.instances),
  }));
  const total = (otherRings ?? []).reduce((sum, ring) => sum + ring.instances, instances ?? nodes);
  if (total > MAX_INSTANCES) {
    throw new SimUsageError(
      `the rings have ${total} instances, and advise models at most ${MAX_INSTANCES}`,
    );
  }
  return {
    nodes,
    zones,
    rttMs,
    zoneRttMs: zoneRttMs ?? rttMs,
    loss: flags.share('loss', MAX_LOSS) ?? 0,
    heartbeatPeriodMs: numberOf(
      flags,
      'heartbeat-period',
      known.heartbeatPeriodMs ?? DEFAULT_PERIOD_MS,
    ),
    tokens: numberOf(flags, 'tokens', known.tokens ?? defaultsOf(simSection).ring.numTokens),
    grafana: flags.has('grafana') || known.grafana === true,
    instances,
    otherRings,
  };
}

/** The value of a flag, or else the cluster's. Both must be in its range. */
function numberOf(flags: Flags, flag: keyof typeof RANGES, known: number): number {
  const range = RANGES[flag];
  const isDuration = /period|interval/.test(flag);
  const value = (isDuration ? flags.duration(flag, range) : flags.number(flag, range)) ?? known;
  if (value >= range.least && value <= range.most) return value;
  const unit = isDuration ? 'ms' : '';
  throw new SimUsageError(
    `the cluster has ${flag} ${value}${unit}, but advise models ${range.least}${unit} to ${range.most}${unit}: give --${flag}`,
  );
}
