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
  /** For each member that has had a port, the order in which it withdrew that port. Infinity while it still has one. */
  readonly #withdrawals = new Map<string, number>();
  #count = 0;

  constructor(cluster: Cluster, portOf: PortOf) {
    this.#cluster = cluster;
    this.#portOf = portOf;
    for (const member of cluster.members) this.note(member);
  }

  of(key: string): KeyOwner {
    const { self, members } = this.#cluster;
    const owners = this.#cluster.owners(key, Number.POSITIVE_INFINITY);
    for (const member of owners) {
      const port = this.#portOf(member);
      if (port !== undefined) return { member, port };
    }
    // `owners()` leaves out a member that has begun to leave.
    const candidates = [...owners, ...members.filter(({ id }) => this.#withdrawals.has(id))];
    const placeOf = ({ id }: ClusterMember): number => this.#withdrawals.get(id) ?? 0;
    const [member = self] = candidates.sort((one, other) => placeOf(other) - placeOf(one) || 0);
    return { member, port: undefined };
  }

  /** Call it when a member has joined or changed. */
  note(member: ClusterMember): void {
    try {
      if (this.#portOf(member) !== undefined) this.#withdrawals.set(member.id, Infinity);
      else if (this.#withdrawals.get(member.id) === Infinity)
        this.#withdrawals.set(member.id, ++this.#count);
    } catch (_thrownAgainForEachRequest) {
      // The option `port` has thrown. It throws again for each request, where the error is reported.
    }
  }

  forget(id: string): void {
    this.#withdrawals.delete(id);
  }
}
