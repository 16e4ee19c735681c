import type { Cluster } from '../../api.ts';
import type { ClusterMember } from '../../members/members.ts';
import type { PortOf } from './node-upstreams.ts';

/** The member that handles a key's requests. Without a port, no other member can forward them there. */
export interface KeyOwner {
  readonly member: ClusterMember;
  readonly port: number | undefined;
}

/**
 * Divides the keys among the members that have a port. If none has one, all keys stay with the member that had one last, which
 * is draining. If none ever had one, the keys are divided among all, so that each still has one home.
 */
export class KeyOwners {
  readonly #cluster: Cluster;
  readonly #portOf: PortOf;
  /** The last round of {@link note} in which each member had a port. */
  readonly #servedIn = new Map<string, number>();
  #round = 0;

  constructor(cluster: Cluster, portOf: PortOf) {
    this.#cluster = cluster;
    this.#portOf = portOf;
  }

  of(key: string): KeyOwner {
    const { self, members } = this.#cluster;
    const owners = this.#cluster.owners(key, Number.POSITIVE_INFINITY);
    for (const member of owners) {
      const port = this.#portOf(member);
      if (port !== undefined) return { member, port };
    }
    // `owners()` leaves out a member that has begun to leave.
    const candidates = [...owners, ...members.filter(({ id }) => this.#servedIn.has(id))];
    const roundOf = ({ id }: ClusterMember): number => this.#servedIn.get(id) ?? 0;
    const [member = self] = candidates.sort((one, other) => roundOf(other) - roundOf(one));
    return { member, port: undefined };
  }

  /** Notes who has a port. Call it after each change of a member. */
  note(): void {
    const { members } = this.#cluster;
    const ids = new Set(members.map(({ id }) => id));
    this.#round += 1;
    for (const id of this.#servedIn.keys()) if (!ids.has(id)) this.#servedIn.delete(id);
    for (const member of members) {
      try {
        if (this.#portOf(member) !== undefined) this.#servedIn.set(member.id, this.#round);
      } catch (_thrownAgainForEachRequest) {
        // Nobody could catch it here.
      }
    }
  }
}
