import { assert, type Random, seededRandom } from '@ml/runtime';
import { ms } from '../format.ts';
import { DNS_FAULTS } from '../world/servers/dns.ts';
import type { NodeMode } from '../world/servers/world.ts';

/** Texts and numbers as a scenario file has them. */
type Block = Readonly<Record<string, unknown>>;

/** A random scenario: the content of a scenario file as data. The same plan gives the same run. */
export interface SwarmPlan {
  readonly description: string;
  readonly seed: number;
  readonly mode: NodeMode;
  readonly nodes: readonly PlannedNode[];
  readonly start: Block;
  /** When all faults end. */
  readonly duration: string;
  readonly network: Block;
  readonly config: Block;
  readonly gossip: Block;
  readonly workload?: Block | undefined;
  readonly timeline: readonly PlannedFault[];
}

/** One node. Its name begins with the name of its cluster. */
interface PlannedNode {
  readonly name: string;
  readonly cluster: string;
  readonly zone?: string | undefined;
  readonly config: Block;
  /** Present for nodes that run an earlier version. */
  readonly gossip?: Block | undefined;
}

/** An entry of the timeline. It lists nodes by their names. */
export interface PlannedFault extends Block {
  readonly at: string;
}

/** Fraction of plans that run gossip alone. These are cheap, and much of what can go wrong is there. */
const MEMBERSHIP_SHARE = 0.6;
/** Fraction of plans with old nodes, and the probability of each of their nodes to be old. */
const MIXED_SHARE = 0.25;
const OLD_SHARE = 0.4;
const MAX_FAULTS = 10;
const MIN_DURATION_MS = 20_000;
const MAX_DURATION_MS = 180_000;
const HOUR_MS = 3_600_000;

/** Draws a plan. Its size, network, settings and faults all follow from the seed. */
export function drawPlan(seed: number): SwarmPlan {
  const random = seededRandom(seed).fork('swarm plan');
  const mode: NodeMode = random.float() < MEMBERSHIP_SHARE ? 'membership' : 'full';
  const nodes = withOldNodes(random.fork('old nodes'), drawNodes(random.fork('nodes'), mode));
  const durationMs = between(random, MIN_DURATION_MS, MAX_DURATION_MS);
  const packets = mode === 'full' && random.float() < 0.7 ? 'tcp' : 'datagram';
  const link = drawLink(random.fork('link'), packets === 'tcp' ? 0.02 : 0.05);
  const drawer = random.fork('faults');
  const names = nodes.map(({ name }) => name);
  const faults = Array.from({ length: 1 + drawer.int(MAX_FAULTS) }, () =>
    drawFault(drawer, { mode, names, durationMs }),
  );
  const hasZones = nodes.every(({ zone }) => zone !== undefined);
  const writeEveryMs = mode === 'full' ? pick(random, [0, 500, 2000, 5000]) : 0;
  return {
    description: `Plan ${seed} of the swarm.`,
    seed,
    mode,
    nodes,
    start: { spread: '3s' },
    duration: ms(durationMs),
    network: { mode: packets, ...link },
    ...drawSettings(random.fork('knobs'), mode, hasZones),
    ...(writeEveryMs > 0 && { workload: { every: ms(writeEveryMs) } }),
    timeline: faults.toSorted((a, b) => a.atMs - b.atMs).map(({ fault }) => fault),
  };
}

function drawNodes(random: Random, mode: NodeMode): readonly PlannedNode[] {
  const zones = pick(random, [1, 1, 2, 3]);
  const main = mode === 'full' ? 3 + random.int(8) : 3 + random.int(18);
  const other = random.float() < 0.25 ? 2 + random.int(3) : 0;
  const group = (cluster: string, count: number): readonly PlannedNode[] =>
    Array.from({ length: count }, (_, index) => ({
      name: `${cluster}-${index}`,
      cluster,
      ...(zones > 1 && { zone: `zone-${index % zones}` }),
      config: { memberlist: { cluster_label: cluster } },
    }));
  return [...group('main', main), ...group('other', other)];
}

/** In some plans, makes some nodes old: they run an earlier version, or were configured before the others. */
function withOldNodes(random: Random, nodes: readonly PlannedNode[]): readonly PlannedNode[] {
  if (random.float() >= MIXED_SHARE) return nodes;
  return nodes.map((node) => {
    if (random.float() >= OLD_SHARE) return node;
    const version = pick(random, [2, 3, 4]);
    const memberlist = { cluster_label: node.cluster, compression_enabled: random.float() < 0.5 };
    return { ...node, config: { memberlist }, gossip: { protocol_version: version } };
  });
}

/** No packets are corrupted: where checksums do not catch it, nodes would believe what they read. */
function drawLink(random: Random, maxLoss: number): Block {
  const least = random.float() * 20;
  const often = (share: number): number => (random.float() < 0.5 ? 0 : random.float() * share);
  return {
    latency: { distribution: 'uniform', min: ms(least), max: ms(least + random.float() * 60) },
    loss: often(maxLoss),
    duplicate: often(0.05),
    reorder: often(0.1),
  };
}

function drawSettings(
  random: Random,
  mode: NodeMode,
  hasZones: boolean,
): Pick<SwarmPlan, 'config' | 'gossip'> {
  const preset = mode === 'full' || random.float() < 0.3 ? 'dskit' : 'lan';
  const memberlist = {
    gossip_interval: pick(random, ['100ms', '200ms', '200ms', '500ms']),
    gossip_nodes: pick(random, [2, 3, 3, 4]),
    pull_push_interval: pick(random, ['10s', '30s', '30s']),
    gossip_to_dead_nodes_time: pick(random, ['15s', '30s', '30s']),
    // A node that cannot join yet tries again.
    max_join_retries: 0,
  };
  const rejoinInterval = pick(random, ['15s', '30s', '60s']);
  const randomizeName = random.float() < 0.7;
  const compression = random.float() < 0.5;
  const replicationFactor = pick(random, [1, 2, 3, 3]);
  const zoneAware = random.float() < 0.5;
  const keepsTokens = random.float() < 0.5;
  return {
    gossip: { preset },
    config: {
      memberlist: {
        ...memberlist,
        randomize_node_name: randomizeName,
        compression_enabled: compression,
      },
      cluster: { rejoin_interval: rejoinInterval },
      ring: {
        replication_factor: replicationFactor,
        zone_awareness_enabled: zoneAware && hasZones,
        num_tokens: 16,
        lifecycler: 'classic',
        heartbeat_timeout: '1m',
        min_ready_duration: '1s',
        tokens_file_path: keepsTokens ? '/tokens' : '',
      },
    },
  };
}

const FAULT_TYPES = [
  'restart',
  'restart',
  'stop',
  'pause',
  'pause',
  'slow',
  'skew',
  'cut',
  'cut',
  'flap',
  'link',
  'dns',
] as const;

/** Draws a fault that is over at the end of the plan. */
function drawFault(
  random: Random,
  plan: { readonly mode: NodeMode; readonly names: readonly string[]; readonly durationMs: number },
): { readonly atMs: number; readonly fault: PlannedFault } {
  const { mode, names, durationMs } = plan;
  const atMs = between(random, 0, durationMs * 0.8);
  const forMs = between(random, 500, durationMs - atMs);
  const nodes = [pick(random, names)];
  const side = random.shuffle(names).slice(0, 1 + random.int(Math.max(1, names.length - 1)));
  const rest = names.filter((name) => !side.includes(name));
  const at = ms(atMs);
  const span = { at, for: ms(forMs) };
  const fault = (): PlannedFault => {
    switch (pick(random, FAULT_TYPES)) {
      case 'restart': {
        const address = random.float() < 0.7 ? 'same' : 'new';
        const disk = random.float() < 0.7 ? 'kept' : 'lost';
        return { ...span, restart: { nodes, address, disk } };
      }
      case 'stop':
        return random.float() < 0.4 ? { at, stop: nodes } : { ...span, stop: nodes };
      case 'slow':
        return { ...span, slow_cpu: { nodes, turn: ms(between(random, 1, 60)) } };
      case 'skew': {
        const byMs = pick(random, [between(random, -120_000, 120_000), HOUR_MS, -HOUR_MS]);
        return { ...span, clock_skew: { nodes, by: ms(byMs) } };
      }
      case 'cut': {
        const shape = pick(random, ['split', 'oneWay', 'bridge']);
        if (shape === 'oneWay') return { ...span, block: { from: side, to: rest } };
        // A bridge is a node that still reaches both sides.
        const cutOff = shape === 'bridge' && side.length > 1 ? side.slice(1) : side;
        return { ...span, partition: [cutOff, rest] };
      }
      case 'flap': {
        const cutMs = Math.min(forMs, between(random, 500, 8000));
        const times = Math.max(1, Math.floor((forMs + cutMs) / (2 * cutMs)));
        const repeated = { at, for: ms(cutMs), every: ms(2 * cutMs), times };
        return { ...repeated, partition: [side, rest] };
      }
      case 'link':
        return { ...span, link: drawLink(random, 0.4) };
      case 'dns':
        if (mode === 'membership') return { ...span, pause: nodes };
        return { ...span, dns: { fault: pick(random, DNS_FAULTS), nodes } };
      default:
        return { ...span, pause: nodes };
    }
  };
  return { atMs, fault: fault() };
}

function between(random: Random, least: number, most: number): number {
  return Math.round(least + random.float() * Math.max(0, most - least));
}

function pick<T>(random: Random, choices: readonly T[]): T {
  const [chosen] = choices.slice(random.int(choices.length));
  assert(chosen !== undefined, 'there is something to choose from');
  return chosen;
}
