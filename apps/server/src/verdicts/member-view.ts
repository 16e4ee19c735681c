import { formatAddress } from '@ml/transport';
import type { MemberView } from '../contract/schema/instances.ts';
import type { ClusterWatch } from '../watch/cluster-watch.ts';
import { type MemberMoment, memberMoments } from '../watch/member-moments.ts';

/** The answer of `/members`. */
export function memberViews(watch: ClusterWatch): readonly MemberView[] {
  return memberMoments(watch.members, watch.cluster.journal.entries(), undefined)
    .map((moment) => memberView(watch, moment))
    .sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name)));
}

export function memberView({ roundTrips }: ClusterWatch, moment: MemberMoment): MemberView {
  const { member, state, sinceUnixMs } = moment;
  const { name, address, incarnation } = member;
  const last = state === 'alive' ? roundTrips.of(name) : undefined;
  return {
    name,
    state,
    addr: formatAddress(address),
    incarnation,
    rttMs: last?.ms,
    rttAt: last?.unixMs,
    since: sinceUnixMs,
  };
}
