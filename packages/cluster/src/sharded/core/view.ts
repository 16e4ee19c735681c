import { encodeUtf8, fnv1a } from '@ml/wire';
import { Owners } from '../../members/rendezvous.ts';

/** The members of a store and the owners of its keys, as one member sees them. */
export interface View {
  /** Equal in two members if they see the same. */
  readonly digest: number;
  /** All members with the store, including this one and those that are leaving. */
  readonly members: readonly string[];
  /** Those of them that own keys. */
  readonly ownerIds: ReadonlySet<string>;
  readonly owners: Owners<{ readonly id: string }>;
}

export function viewOf(members: readonly string[], ownerIds: readonly string[]): View {
  const sorted = (ids: readonly string[]): string[] => [...ids].sort((a, b) => (a < b ? -1 : 1));
  return {
    digest: fnv1a(encodeUtf8(JSON.stringify([sorted(members), sorted(ownerIds)]))),
    members,
    ownerIds: new Set(ownerIds),
    owners: new Owners(sorted(ownerIds).map((id) => ({ id }))),
  };
}

/** A view in which the owners of both own keys. Whoever ranks high for a key in it does so in each of the two. */
export function unionOf(one: View, other: View): View {
  const ids = [...new Set([...one.ownerIds, ...other.ownerIds])];
  return ids.length === one.ownerIds.size ? one : viewOf(ids, ids);
}

/** The owner of a key, then its backups. */
export function replicasOf(view: View, key: string, backups: number): readonly string[] {
  const owners = view.owners.inOrder(key);
  const ids: string[] = [];
  for (const { id } of owners) if (ids.length <= backups) ids.push(id);
  return ids;
}
