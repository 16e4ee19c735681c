import { fnv1aOfText } from '@ml/wire/internal';

/**
 * Says which members a key belongs to. Rendezvous hashing: each member gets a score for the key, and the highest scores
 * win. So a member that comes or goes moves only its own keys. The scores must never change: members of different versions
 * have to agree.
 */
export class Owners<T extends { readonly id: string }> {
  /** The members with the hashes of their ids, which would otherwise take most of a lookup's time. */
  readonly #members: readonly { readonly member: T; readonly idHash: number }[];

  /** @param members sorted by id, so that all agree if two have the same score */
  constructor(members: readonly T[]) {
    this.#members = members.map((member) => ({ member, idHash: hashOf(member.id) }));
  }

  /** The owner of a key, among the members with the highest `priority`. Undefined if no member has one of 0 or more. */
  first(key: string, priority?: (member: T) => number): T | undefined {
    const keyHash = hashOf(key);
    let owner: T | undefined;
    let highest = -1;
    for (const { member, idHash } of this.#members) {
      const score =
        mix(keyHash ^ idHash) + (priority === undefined ? 0 : priority(member) * 2 ** 32);
      if (score <= highest) continue;
      owner = member;
      highest = score;
    }
    return owner;
  }

  /** All members, the owner of a key first. */
  inOrder(key: string): readonly T[] {
    const keyHash = hashOf(key);
    return this.#members
      .map(({ member, idHash }) => ({ member, score: mix(keyHash ^ idHash) }))
      .sort((a, b) => b.score - a.score)
      .map(({ member }) => member);
  }
}

function hashOf(text: string): number {
  return mix(fnv1aOfText(text));
}

/** The finalizer of MurmurHash3: each bit of the input changes about half of the bits of the result. */
function mix(value: number): number {
  let h = value;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}
