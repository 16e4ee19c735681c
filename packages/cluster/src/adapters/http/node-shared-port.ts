import type { Cluster } from '../../api.ts';
import type { ClusterMember } from '../../members/members.ts';
import { type FeatureContext, findContext } from '../../peers/context.ts';
import type { PortOf, Target } from './node-upstreams.ts';

export const SHARED_PORT =
  'two members announce the same HTTP address, so a request for one can reach the other, and clients of one key are split; let each process listen on a port of its own, and announce that one';

/** Another member that announces the owner's HTTP address, as the workers of `node:cluster` do when they share a port. */
export function sharerOf(
  cluster: Cluster,
  { id, host, port }: Target,
  portOf: PortOf,
): ClusterMember | undefined {
  const context = findContext<FeatureContext>(cluster);
  // A slow detector lists a crashed member for half a minute, while its successor already serves at the same address.
  const isServing = (one: string): boolean =>
    context?.members.isOwner(one) === true && !context.messages.transport.linkState(one).isBroken;
  const hasPort = (one: ClusterMember): boolean => {
    try {
      return portOf(one) === port;
    } catch (_reportedForItsOwnKeys) {
      return false;
    }
  };
  return cluster.members.find(
    (one) => one.host === host && one.id !== id && hasPort(one) && [id, one.id].every(isServing),
  );
}
