import type { GossipConfig } from '@ml/gossip';
import { gossipPortOf } from '@ml/gossip/internal';
import { assert } from '@ml/runtime';
import { SimCluster } from '../world/servers/cluster.ts';
import type { SimNode } from '../world/servers/member.ts';

/** Options of {@link grownCluster}. */
export interface GrownClusterOptions {
  readonly seed: number;
  readonly members: number;
  readonly gossip: GossipConfig;
  /** Whether the rounds of all members coincide. Default false: their phases are random. */
  readonly synchronous?: boolean;
}

/** Longest time between the starts of two members. */
const START_SPREAD_MS = 40;
const LIMIT_MS = 600_000;

/**
 * A cluster that only gossips, in which all members see each other and no messages wait to be sent. It has no trace and no
 * log, which saves time in experiments of thousands of runs.
 */
export async function grownCluster(options: GrownClusterOptions): Promise<SimCluster> {
  const { seed, members, gossip, synchronous = false } = options;
  const cluster = SimCluster.create({
    seed,
    mode: 'membership',
    gossip: {
      ...gossip,
      // Compression changes no timing, and would take much of the CPU time.
      compression: false,
      // The SWIM and Lifeguard papers assume that gossip goes to random members only.
      newsAtOnce: false,
      ...(synchronous && { stagger: false }),
    },
    seeds: 0,
    record: false,
  });
  const phases = cluster.runtime.random.fork('phases');
  for (let number = 0; number < members; number++) {
    // Members that start at random moments have rounds with random phases.
    if (!synchronous) await cluster.runFor(phases.float() * START_SPREAD_MS);
    cluster.add({ name: `member-${number}` }).start();
  }
  await cluster.runFor(0);
  const [first, ...others] = cluster.nodes;
  assert(first !== undefined, 'a cluster has members');
  // Without regular push/pulls, a member may never hear of another by gossip alone.
  const rounds = gossip.pushPullIntervalMs === 0 ? 2 : 1;
  for (let round = 0; round < rounds; round++) {
    for (const node of others) await cluster.settle(membersOf(node).join([first.ip]));
  }
  await cluster.runUntil(() => isQuiet(cluster), { limitMs: LIMIT_MS, checkEveryMs: 500 });
  if (!synchronous) await cluster.runFor(phases.float() * Math.max(1, gossip.probeIntervalMs));
  return cluster;
}

/** The memberlist of a node that runs. */
export function membersOf(node: SimNode): NonNullable<SimNode['memberlist']> {
  const { memberlist } = node;
  assert(memberlist !== undefined, `${node.name} does not run`);
  return memberlist;
}

/** A random node; `label` names the draw. */
export function drawnNode(cluster: SimCluster, label: string): SimNode {
  const node = cluster.nodes[cluster.runtime.random.fork(label).int(cluster.nodes.length)];
  assert(node !== undefined, 'a cluster has members');
  return node;
}

/** Whether all members see each other alive, and no messages wait to be sent. */
function isQuiet(cluster: SimCluster): boolean {
  return cluster.nodes.every((node) => {
    const memberlist = membersOf(node);
    if (
      memberlist.memberCount < cluster.nodes.length ||
      gossipPortOf(memberlist).queuedBroadcasts > 0
    ) {
      return false;
    }
    return memberlist.members().every(({ state }) => state === 'alive');
  });
}
