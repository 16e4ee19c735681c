import { portOf } from '@ml/kv/internal';
import { formatAddress } from '@ml/transport/internal';
import type { MemberView } from '../../contract/schema/instances.ts';
import { httpAddressOf } from '../../member/shared-settings.ts';
import type { ClusterWatch } from '../../watch/cluster-watch.ts';
import { type MemberSnapshot, memberSnapshots } from '../../watch/member-snapshots.ts';

/** The answer of `/members`. */
export function memberViews(watch: ClusterWatch): readonly MemberView[] {
  return memberSnapshots(watch.members, portOf(watch.kv).journal.entries(), undefined)
    .map((snapshot) => memberView(watch, snapshot))
    .sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name)));
}

export function memberView(watch: ClusterWatch, snapshot: MemberSnapshot): MemberView {
  const { member, state, sinceUnixMs } = snapshot;
  const { name, address, incarnation } = member;
  const last = state === 'alive' ? watch.roundTrips.of(name) : undefined;
  const instance = watch.instanceNames.of(name);
  return {
    name,
    instance: instance === name ? undefined : instance,
    state,
    addr: formatAddress(address),
    http: httpAddressOf(member),
    incarnation,
    rttMs: last?.ms,
    rttAt: last?.unixMs,
    since: sinceUnixMs,
  };
}
