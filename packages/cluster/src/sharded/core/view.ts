import { encodeUtf8, fnv1a } from '@ml/wire';
import { Owners } from '../../members/rendezvous.ts';

/** A member that owns keys, and its failure domains. */
export interface Owner {
  readonly id: string;
  readonly zone: string;
  readonly host: string;
}

/** The members of a store and the owners of its keys, as one member sees them. */
export interface View {
  /** A hash of the members and the owners. Two members with the same view have the same digest. */
  readonly digest: number;
  /** All members with the store, including this one and those that are leaving. */
  readonly members: readonly string[];
  /** Those of them that own keys. */
  readonly ownersById: ReadonlyMap<string, Owner>;
  readonly owners: Owners<Owner>;
}

export function viewOf(members: readonly string[], owners: readonly Owner[]): View {
  const ranked = [...owners].sort((a, b) => (a.id < b.id ? -1 : 1));
  const ids = [[...members].sort((a, b) => (a < b ? -1 : 1)), ranked.map(({ id }) => id)];
  return {
    digest: fnv1a(encodeUtf8(JSON.stringify(ids))),
    members,
    ownersById: new Map(ranked.map((owner) => [owner.id, owner])),
    owners: new Owners(ranked),
  };
}

/**
 * The union of two views. A member that is a replica of a key in the union is also one in each view that lists the
 * member.
 */
export function unionOf(one: View, other: View): View {
  const all = new Map([...one.ownersById, ...other.ownersById]);
  return all.size === one.ownersById.size ? one : viewOf([...all.keys()], [...all.values()]);
}

/**
 * The owner of a key, followed by its backups. They are chosen by rendezvous hashing, but with a preference for another
 * zone, and then for another host.
 */
export function replicasOf(view: View, key: string, backups: number): readonly string[] {
  const chosen: Owner[] = [];
  const priority = (owner: Owner): number => distance(owner, chosen);
  while (chosen.length <= backups) {
    const next = view.owners.first(key, priority);
    if (next === undefined) break;
    chosen.push(next);
  }
  return chosen.map(({ id }) => id);
}

/** 2 for a member in another zone than all others, 1 on another host, else 0; and -1 for one of the others. */
function distance(owner: Owner, others: readonly Owner[]): number {
  let isInNewZone = true;
  let isOnNewHost = true;
  for (const other of others) {
    if (other === owner) return -1;
    isInNewZone &&= other.zone !== owner.zone;
    isOnNewHost &&= other.host !== owner.host;
  }
  return isInNewZone ? 2 : Number(isOnNewHost);
}
