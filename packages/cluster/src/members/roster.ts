import type { Member } from '@ml/gossip';
import { decodeMemberData } from './member-data.ts';
import type { ClusterMember } from './members.ts';
import { Owners } from './rendezvous.ts';

/** Length of the random part at the end of the id of our members: a dash and eight digits. */
const SUFFIX_LENGTH = 9;

/** The failure domains of a member. */
export interface Place {
  /** Its option `zone`, or else its host. */
  readonly zone: string;
  /** The IP that it advertises. Members with the same one are on one machine. */
  readonly host: string;
}

/** A snapshot of the live members. */
export class Roster {
  /** Sorted by id. */
  readonly members: readonly ClusterMember[];
  /** The members that take messages and are not about to leave. Only they own keys. */
  readonly owners: Owners<ClusterMember>;
  readonly byId: ReadonlyMap<string, { member: ClusterMember; place: Place; isOurs: boolean }>;

  /** `parting`: ids of members that are about to leave. */
  constructor(living: readonly Member[], parting: ReadonlySet<string>) {
    const all = living
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .map((each) => ({
        member: clusterMember(each),
        place: placeOf(each),
        isOurs: hasMessages(each),
      }));
    this.members = all.map(({ member }) => member);
    this.byId = new Map(all.map((each) => [each.member.id, each]));
    this.owners = new Owners(
      this.members.filter(({ id }, at) => all[at]?.isOurs && !parting.has(id)),
    );
  }
}

export function placeOf({ address: { host }, meta }: Pick<Member, 'address' | 'meta'>): Place {
  return { zone: decodeMemberData(meta).zone ?? host, host };
}

/** Whether a member takes messages: it is a member of this package. */
export function hasMessages(member: Pick<Member, 'meta'>): boolean {
  return decodeMemberData(member.meta).hasMessages;
}

/** A member of the gossip protocol, as programs see it. */
export function clusterMember(
  member: Pick<Member, 'name' | 'address' | 'meta'> & Partial<Pick<Member, 'state'>>,
): ClusterMember {
  const { name: id, address, state = 'alive' } = member;
  const data = decodeMemberData(member.meta);
  return {
    id,
    name: data.hasMessages ? id.slice(0, -SUFFIX_LENGTH) : id,
    host: address.host,
    meta: data.meta,
    state: state === 'alive' ? 'alive' : 'suspect',
  };
}
