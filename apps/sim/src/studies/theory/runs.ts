import { type GossipConfig, gossipPresets, type LifeguardConfig } from '@ml/gossip';
import { assert } from '@ml/runtime';
import type { SimCluster } from '../../world/servers/cluster.ts';
import type { SimNode } from '../../world/servers/member.ts';
import { GOSSIP_PORT } from '../../world/servers/world.ts';
import { drawnNode, grownCluster, membersOf } from '../grown-cluster.ts';

/** Longer than any experiment waits for something. */
const LIMIT_MS = 3_600_000;

const NO_LIFEGUARD: LifeguardConfig = {
  awareness: false,
  dynamicSuspicion: false,
  buddy: false,
  nacks: false,
};

/** How long it took until a crash was noticed, in milliseconds. */
export interface CrashTimes {
  readonly suspectMs: number;
  readonly deadMs: number;
}

/** One member crashes: when the first other member suspects it, and when the first declares it dead. */
export async function crashOnce(
  gossip: GossipConfig,
  members: number,
  seed: number,
): Promise<CrashTimes> {
  await using cluster = await grownCluster({ seed, members, gossip });
  const victim = drawnNode(cluster, 'victim');
  const times = watch(cluster, victim);
  // The crash may come at any moment of any member's round.
  const random = cluster.runtime.random.fork('crash');
  await cluster.runFor(random.float() * members * gossip.probeIntervalMs);
  const crashedAtMs = cluster.now;
  victim.kill();
  await cluster.runUntil(() => times.deadMs !== undefined, { limitMs: LIMIT_MS, checkEveryMs: 20 });
  const { suspectMs = Number.NaN, deadMs = Number.NaN } = times;
  return { suspectMs: suspectMs - crashedAtMs, deadMs: deadMs - crashedAtMs };
}

/** Number of rounds from a crash until a member probes the crashed member, when the rounds of all members coincide. */
export async function synchronousProbePeriods(members: number, seed: number): Promise<number> {
  const gossip = gossipPresets.lan;
  const { probeIntervalMs } = gossip;
  await using cluster = await grownCluster({ seed, members, gossip, synchronous: true });
  const victim = drawnNode(cluster, 'victim');
  const times = watch(cluster, victim);
  // All members started at 0, so rounds begin at multiples of the interval. The crash comes just before one.
  const wait = 1 + cluster.runtime.random.fork('crash').int(members);
  const crashMs = (Math.floor(cluster.now / probeIntervalMs) + wait) * probeIntervalMs - 5;
  await cluster.runFor(crashMs - cluster.now);
  victim.kill();
  await cluster.runUntil(() => times.suspectMs !== undefined, {
    limitMs: LIMIT_MS,
    checkEveryMs: 20,
  });
  // A probe fails one interval after it began.
  return ((times.suspectMs ?? Number.NaN) - crashMs - 5) / probeIntervalMs;
}

/**
 * Mean number of rounds between two probes of a crashed member when in each round every member pings one random other.
 * That is SWIM §3.1; the real prober goes through its members in turn.
 */
export async function randomProbePeriods(
  members: number,
  seed: number,
  rounds: number,
): Promise<number> {
  const gossip = { ...gossipPresets.lan, probeIntervalMs: 0, pushPullIntervalMs: 0 };
  await using cluster = await grownCluster({ seed, members, gossip });
  const victim = drawnNode(cluster, 'victim');
  victim.kill();
  const random = cluster.runtime.random.fork('targets');
  let found = 0;
  for (let round = 0; round < rounds; round++) {
    let probed = false;
    for (const node of cluster.live) {
      const others = cluster.nodes.filter((other) => other !== node);
      const target = others[random.int(others.length)];
      assert(target !== undefined, 'there is somebody to probe');
      const address = { host: target.ip, port: GOSSIP_PORT };
      membersOf(node)
        .ping({ name: target.name, address })
        .then(
          () => assert(target !== victim, 'the dead do not answer'),
          () => {
            probed = true;
          },
        );
    }
    await cluster.runFor(gossipPresets.lan.probeIntervalMs);
    if (probed) found += 1;
  }
  return rounds / found;
}

/** After `leavers` members have left, another one is paused: how long it is suspected by the first who gives it up. */
export async function suspicionAfterShrinking(options: {
  readonly gossip: GossipConfig;
  readonly members: number;
  readonly leavers: number;
  readonly seed: number;
}): Promise<{ readonly suspicionMs: number; readonly deadMs: number }> {
  const { gossip, members, leavers, seed } = options;
  await using cluster = await grownCluster({ seed, members, gossip });
  await cluster.runFor(60_000);
  const shuffled = cluster.runtime.random.fork('leavers').shuffle(cluster.nodes);
  for (const leaver of shuffled.slice(0, leavers)) {
    await cluster.settle(membersOf(leaver).leave({ timeoutMs: 0 }));
    await cluster.runFor(1000);
    leaver.kill();
  }
  const [victim] = shuffled.slice(leavers);
  assert(victim !== undefined, 'a member is left to be paused');
  let suspicionMs: number | undefined;
  let deadMs = Number.NaN;
  using _observing = cluster.observe((event) => {
    if (event.type !== 'died' || event.member !== victim.name || suspicionMs !== undefined) return;
    suspicionMs = event.suspectMs;
    deadMs = event.atMs;
  });
  const pausedAtMs = cluster.now;
  victim.pause();
  await cluster.runUntil(() => suspicionMs !== undefined, { limitMs: LIMIT_MS, checkEveryMs: 20 });
  return { suspicionMs: suspicionMs ?? Number.NaN, deadMs: deadMs - pausedAtMs };
}

/**
 * When each other member learns that one leaves, in milliseconds since it said so, ascending. Gossip alone carries the
 * news.
 */
export async function spreadOnce(options: {
  readonly members: number;
  readonly seed: number;
  readonly synchronous: boolean;
}): Promise<readonly number[]> {
  const { members, seed, synchronous } = options;
  const gossip = { ...gossipPresets.lan, probeIntervalMs: 0, pushPullIntervalMs: 0 };
  await using cluster = await grownCluster({ seed, members, gossip, synchronous });
  const { gossipIntervalMs } = gossip;
  if (synchronous) {
    const next = (Math.floor(cluster.now / gossipIntervalMs) + 1) * gossipIntervalMs;
    await cluster.runFor(next - 5 - cluster.now);
  }
  const saidAtMs = cluster.now;
  const learnedMs: number[] = [];
  using _observing = cluster.observe((event) => {
    if (event.type === 'left') learnedMs.push(event.atMs - saidAtMs);
  });
  void membersOf(drawnNode(cluster, 'leaver')).leave({ timeoutMs: 0 });
  await cluster.runFor(20 * gossipIntervalMs);
  return learnedMs;
}

/** Fraction of probes that fail when messages get lost and all members are up. */
export async function probeFailureShare(options: {
  readonly members: number;
  readonly loss: number;
  readonly helpers: number;
  readonly seed: number;
  readonly forMs: number;
}): Promise<number> {
  const { members, loss, helpers, seed, forMs } = options;
  const gossip: GossipConfig = {
    ...gossipPresets.lan,
    indirectChecks: helpers,
    streamPing: false,
    // During a check, a failed probe accuses nobody, so it would not be counted.
    reachabilityCheck: false,
    // Suspicions are refuted before the next probe.
    gossipIntervalMs: 50,
    suspicionMult: 20,
    lifeguard: NO_LIFEGUARD,
    limits: { ...gossipPresets.lan.limits, refutationBurst: 1_000_000 },
  };
  await using cluster = await grownCluster({ seed, members, gossip });
  cluster.links.change({ faults: { loss } });
  let failures = 0;
  using _observing = cluster.observe((event) => {
    const accuses = event.type === 'suspected' || event.type === 'confirmed';
    if (accuses && event.by === event.node) failures += 1;
  });
  await cluster.runFor(forMs);
  return failures / ((members * forMs) / gossip.probeIntervalMs);
}

/** Number of packets that each member sends for a broadcast when there is nothing else to send. */
export async function transmissionsOnce(members: number, seed: number): Promise<number> {
  const gossip = { ...gossipPresets.lan, probeIntervalMs: 0, pushPullIntervalMs: 0 };
  await using cluster = await grownCluster({ seed, members, gossip });
  const before = packetsOf(cluster);
  void membersOf(drawnNode(cluster, 'leaver')).leave({ timeoutMs: 0 });
  await cluster.runFor(60_000);
  return (packetsOf(cluster) - before) / members;
}

/** Mean time between two push/pulls that a member begins. */
export async function exchangeIntervalOnce(members: number, seed: number): Promise<number> {
  const gossip = { ...gossipPresets.lan, probeIntervalMs: 0 };
  await using cluster = await grownCluster({ seed, members, gossip });
  await cluster.runFor(600_000);
  const before = dialsOf(cluster);
  const forMs = 1_800_000;
  await cluster.runFor(forMs);
  return (forMs * members) / (dialsOf(cluster) - before);
}

function packetsOf({ nodes }: SimCluster): number {
  return nodes.reduce((sum, { traffic }) => sum + traffic.sentPackets, 0);
}

function dialsOf({ nodes }: SimCluster): number {
  return nodes.reduce((sum, { traffic }) => sum + traffic.dials, 0);
}

/** When the victim is first suspected and first declared dead after its crash, as far as that has happened. */
function watch(cluster: SimCluster, victim: SimNode): { suspectMs?: number; deadMs?: number } {
  const times: { suspectMs?: number; deadMs?: number } = {};
  cluster.observe((event) => {
    if (!('member' in event) || event.member !== victim.name || victim.live) return;
    if (event.type === 'suspected') times.suspectMs ??= event.atMs;
    if (event.type === 'died') times.deadMs ??= event.atMs;
  });
  return times;
}
