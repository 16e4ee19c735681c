import { portOf } from '@ml/kv/internal';
import { EmptyRingError, Reporting } from '@ml/ring';
import type { SimNode } from '../world/servers/member.ts';

/** Figures that take long to collect. Samples have them only when an assertion needs them. */
export interface CloseUp {
  /** Instances that the page of a live node shows as UNHEALTHY; the largest number of any node. */
  readonly unhealthy: number;
  /** Members and ring instances of other clusters that live nodes know, summed over all nodes. */
  readonly strangers: number;
  /** Members that a live node remembers, including those that died or left; the largest number of any node. */
  readonly remembered: number;
  /** Changes of values that wait to be gossiped, summed over all nodes. */
  readonly queuedChanges: number;
}

/** Collects the figures. `all`: every node of the simulation, live or not. */
export function closeUpOf(live: readonly SimNode[], all: readonly SimNode[]): CloseUp {
  const clusters = clustersByName(all);
  const figures = { unhealthy: 0, strangers: 0, remembered: 0, queuedChanges: 0 };
  for (const node of live) {
    const members = node.memberlist?.members({ all: true }) ?? [];
    const queued = portOf(node.kv)?.status().queued;
    const known = [
      ...members.filter(({ state }) => state === 'alive' || state === 'suspect'),
      ...(node.ring?.instances.map(({ id }) => ({ name: id })) ?? []),
    ];
    figures.unhealthy = Math.max(figures.unhealthy, unhealthyIn(node));
    figures.strangers += known.filter(({ name }) => {
      const cluster = clusters.get(name);
      return cluster !== undefined && cluster !== node.spec.cluster;
    }).length;
    figures.remembered = Math.max(figures.remembered, members.length);
    figures.queuedChanges += queued === undefined ? 0 : queued.local + queued.gossip;
  }
  return figures;
}

/** The cluster that each name belongs to, for names of members and of instances. */
function clustersByName(nodes: readonly SimNode[]): ReadonlyMap<string, string> {
  const clusters = new Map<string, string>();
  for (const { name, memberName, spec } of nodes) {
    clusters.set(name, spec.cluster);
    clusters.set(memberName, spec.cluster);
  }
  return clusters;
}

function unhealthyIn({ ring }: SimNode): number {
  if (ring === undefined) return 0;
  try {
    return ring.instances.length - ring.getAllHealthy(Reporting).instances.length;
  } catch (error) {
    if (error instanceof EmptyRingError) return ring.instances.length;
    throw error;
  }
}
