import { setTimeout as sleep } from 'node:timers/promises';
import { networkUsage } from '../../interop/harness/process-usage.ts';
import { IN_NAMESPACE, Program } from '../lib/program.ts';
import { sized } from '../lib/quick.ts';
import type { Kind, Kinds } from './kinds.ts';
import type { NodesAnswer, NodesRequest } from './protocol.ts';

type Cluster = Program<NodesRequest, NodesAnswer>;

/** Tokens of each instance: what Pyroscope's ingesters have. */
const TOKENS = 128;
/** The ring's default heartbeat. */
const HEARTBEAT_MS = sized(15_000, 1000);
/** A heartbeat that was not seen everywhere by then waits for a push/pull; it counts as missed. */
const CAS_LIMIT_MS = sized(5000, 60_000);
/** Between two heartbeats of one cluster, at least: the packets of the one before are through by then. */
const CAS_PAUSE_MS = 700;
/** After a change of what the nodes do: its packets are through by then. */
const SETTLE_MS = sized(3000, 500);
/** What is new to a process is compiled first, in the background. */
const WARM_MS = sized(30_000, 0);
/** The same for probes and push/pulls, which are rare. */
const IDLE_WARM_MS = sized(60_000, 0);

/** What one cluster was measured to do. */
export interface ClusterFigures {
  /** Per heartbeat: until the last node saw it. Heartbeats that some node missed are left out. */
  readonly allMs: readonly number[];
  /** Per heartbeat and node other than its own. */
  readonly nodeMs: readonly number[];
  /** Nodes that saw a heartbeat late, by a push/pull. */
  readonly missed: number;
  readonly idle: Load;
  readonly heartbeats: Load;
}

/** Load of one node, averaged over a window. */
export interface Load {
  readonly bytesPerSecond: number;
  readonly packetsPerSecond: number;
  readonly cpuSecondsPerMinute: number;
  readonly dropped: number;
  /** What the nodes were given to spread: the sides compare only where this is equal. */
  readonly beatsPerMinute: number;
}

/** The same figures of both sides, measured in the same minutes. */
export interface Pair<T> {
  readonly go: T;
  readonly ours: T;
}

/**
 * One round: a fresh cluster of each kind, heartbeats in turns, then both idle, then both with heartbeats. The idle
 * window is `windowMs` long, which should be a minute or a multiple: push/pulls make most of its bytes, and above 32
 * nodes each node has one a minute. The window with heartbeats is half as long.
 */
export async function measureClusters(
  kinds: Kinds,
  options: { readonly nodes: number; readonly heartbeats: number; readonly windowMs: number },
): Promise<Pair<ClusterFigures>> {
  const { nodes, heartbeats, windowMs } = options;
  using go = await startCluster(kinds.go, nodes);
  using ours = await startCluster(kinds.ours, nodes);
  const latency = await measureLatency({ go, ours }, nodes, heartbeats);
  await sleep(IDLE_WARM_MS);
  const idle = await measureLoad({ go, ours }, nodes, windowMs);
  await both({ go, ours }, (program) => program.ask({ do: 'heartbeat', everyMs: HEARTBEAT_MS }));
  await sleep(WARM_MS);
  const beating = await measureLoad({ go, ours }, nodes, windowMs / 2);
  return {
    go: { ...latency.go, idle: idle.go, heartbeats: beating.go },
    ours: { ...latency.ours, idle: idle.ours, heartbeats: beating.ours },
  };
}

async function startCluster(kind: Kind, nodes: number): Promise<Cluster> {
  const program: Cluster = new Program([...IN_NAMESPACE, ...kind]);
  await program.ask({ do: 'start', first: 0, count: nodes, total: nodes, join: '' });
  await program.ask({ do: 'register', tokens: TOKENS, total: nodes });
  return program;
}

type Latency = Pick<ClusterFigures, 'allMs' | 'nodeMs' | 'missed'>;

/** The sides take turns, one heartbeat each, on a random node: the same one on both sides. */
async function measureLatency(
  programs: Pair<Cluster>,
  nodes: number,
  heartbeats: number,
): Promise<Pair<Latency>> {
  await both(programs, (program) => program.ask({ do: 'watch', on: true }));
  await sleep(SETTLE_MS);
  const go = new LatencySamples(nodes);
  const ours = new LatencySamples(nodes);
  for (let i = 0; i < heartbeats; i += 1) {
    const node = Math.floor(Math.random() * nodes);
    await go.take(programs.go, node);
    await sleep(CAS_PAUSE_MS * (0.5 + Math.random()) * 0.5);
    await ours.take(programs.ours, node);
    await sleep(CAS_PAUSE_MS * (0.5 + Math.random()) * 0.5);
  }
  await both(programs, (program) => program.ask({ do: 'watch', on: false }));
  return { go, ours };
}

class LatencySamples implements Latency {
  readonly allMs: number[] = [];
  readonly nodeMs: number[] = [];
  missed: number = 0;
  readonly #nodes: number;

  constructor(nodes: number) {
    this.#nodes = nodes;
  }

  async take(program: Cluster, node: number): Promise<void> {
    const { visibleMs = [] } = await program.ask({ do: 'cas', node, timeoutMs: CAS_LIMIT_MS });
    const sorted = visibleMs.toSorted((a, b) => a - b);
    const missing = this.#nodes - sorted.length;
    this.missed += missing;
    // The first is the node itself.
    this.nodeMs.push(...sorted.slice(1));
    if (missing === 0) this.allMs.push(sorted.at(-1) ?? Number.NaN);
  }
}

/** What one node of each side does on average, both sides in the same window. */
async function measureLoad(
  programs: Pair<Cluster>,
  nodes: number,
  windowMs: number,
): Promise<Pair<Load>> {
  const before = await both(programs, counters);
  await sleep(windowMs);
  const after = await both(programs, counters);
  const load = (side: 'go' | 'ours'): Load => {
    const rate = (name: keyof Counters): number => {
      const seconds = after[side].atS - before[side].atS;
      return (after[side][name] - before[side][name]) / seconds / nodes;
    };
    return {
      bytesPerSecond: rate('bytes'),
      packetsPerSecond: rate('packets'),
      cpuSecondsPerMinute: rate('cpuS') * 60,
      dropped: after[side].dropped - before[side].dropped,
      beatsPerMinute: rate('beats') * 60,
    };
  };
  return { go: load('go'), ours: load('ours') };
}

interface Counters {
  readonly atS: number;
  readonly bytes: number;
  readonly beats: number;
  readonly packets: number;
  readonly dropped: number;
  readonly cpuS: number;
}

async function counters(program: Cluster): Promise<Counters> {
  const { cpuMs = 0, beats = 0, dropped = 0 } = await program.ask({ do: 'usage' });
  const { bytes, packets } = networkUsage(program.pid);
  return { atS: performance.now() / 1000, bytes, beats, packets, dropped, cpuS: cpuMs / 1000 };
}

async function both<A, B>(sides: Pair<A>, run: (side: A) => Promise<B>): Promise<Pair<B>> {
  const [go, ours] = await Promise.all([run(sides.go), run(sides.ours)]);
  return { go, ours };
}
