import type { Member } from '@ml/gossip';
import { type ClusterNode, type ClusterOptions, prepareCluster } from '../base/cluster-node.ts';

/** @deprecated Use `prepareCluster`: members find out by themselves which peers keep persistent connections. */
export function prepareConnectedCluster(
  options: ClusterOptions,
  _isPeer: (member: Member) => boolean,
): ClusterNode {
  return prepareCluster(options);
}
