import type { Member } from '@ml/gossip';
import type { SimNode } from './member.ts';

/** The members that one node sees. */
export interface SimView {
  readonly node: SimNode;
  /** Names of members that are alive or suspect, sorted. */
  readonly members: readonly string[];
}

export function viewOf(node: SimNode): SimView {
  return { node, members: (node.memberlist?.members() ?? []).map(({ name }) => name).sort() };
}

/** Whether the nodes that gossip see exactly each other, in `cluster` or else in each cluster. */
export function haveConverged(nodes: readonly SimNode[], cluster?: string): boolean {
  const counted = nodes.filter(
    (node) => node.gossips && (cluster === undefined || node.spec.cluster === cluster),
  );
  const groups = Map.groupBy(counted, ({ spec }) => spec.cluster);
  for (const group of groups.values()) {
    if (group.some((node) => node.memberlist?.memberCount !== group.length)) return false;
  }
  for (const group of groups.values()) if (!seeEachOther(group)) return false;
  return true;
}

function seeEachOther(group: readonly SimNode[]): boolean {
  const names = new Set(group.map((node) => node.memberName));
  return group.every((node) => {
    const members: readonly Member[] = node.memberlist?.members() ?? [];
    return members.every(({ name }) => names.has(name));
  });
}
