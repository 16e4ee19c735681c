import type { Cluster } from '../../api.ts';
import type { ClusterMember } from '../../members/members.ts';
import type { PortOf, Target } from './node-upstreams.ts';

export const SHARED_PORT =
  'two members announce the same HTTP address, so a request for one can reach the other, and clients of one key are split; let each process listen on a port of its own, and announce that one';

/** Another member that announces the owner's HTTP address, as the workers of `node:cluster` do when they share a port. */
export function sharerOf(
  cluster: Cluster,
  { id, host, port }: Target,
  portOf: PortOf,
): ClusterMember | undefined {
  const gossipPort = (name: string): number | undefined =>
    cluster.kv.memberlist?.member(name)?.address.port;
  // Of two members at one gossip address, only one runs. A slow detector lists the other for half a minute.
  return cluster.members.find(
    (one) =>
      one.host === host &&
      one.id !== id &&
      portOf(one) === port &&
      gossipPort(one.id) !== gossipPort(id),
  );
}
