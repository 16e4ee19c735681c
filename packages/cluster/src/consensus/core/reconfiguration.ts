import {
  CLOCK_SKEW_MS,
  type Configuration,
  DEFAULT_VOTERS,
  MAX_VOTERS,
  type Member,
  majority,
  minimumOf,
  type Outsider,
  type Peer,
  peersOf,
} from './configuration.ts';
import type { Context } from './context.ts';
import type { Snapshot } from './document.ts';
import { asOutsider, type PeerTable } from './peer-table.ts';
import { type VoterFacts, withOneVoterChanged } from './voters.ts';

/** A process that asks to become a member, with the document of the group that it has given up. */
export interface Joiner {
  readonly peer: Peer;
  readonly past: Snapshot | undefined;
}

/** What the leader knows about its members. */
export interface MemberHealth extends VoterFacts {
  readonly joiners: readonly Joiner[];
  /** A new group waits a moment for the live peers, which may bring state. */
  readonly isGathering: boolean;
  /**
   * Whether the group has been proven for so long that no reachable member still repeats a request from before the
   * proof.
   */
  readonly hasOutlivedOldRequests: boolean;
}

/** Whether `count` processes may form a group without the outsiders, because they outnumber those that may be alive. */
export function outnumber(
  { options }: Context,
  peers: PeerTable,
  count: number,
  outsiders: readonly Outsider[],
): boolean {
  // With `voters: 1` the program says that one process is enough, whatever else `join` lists.
  const unknown = peers
    .unknownAmong(outsiders)
    .filter(({ id }) => id !== '' || options.voters !== 1);
  // Count addresses, because several outsiders can have had the same one, and at most one of those is alive.
  const addresses = new Set(unknown.map(({ address }) => address));
  // On a tie, both halves of a partition would go on. Below the minimum, the group could commit nothing.
  return count > addresses.size && count >= minimumOf(options);
}

/**
 * Whether the leader may remove an unreachable voter, which may still be running behind a partition. Going from an even
 * number of voters to an odd one lowers the quorum to half of the old number. That is safe only if the old voters are
 * all the processes there are. Otherwise the processes outside a quorum could outnumber it, and start a second group.
 */
export function mayRemoveUnreachable(
  peers: PeerTable,
  { members, outsiders }: Configuration,
  voter: Member,
): boolean {
  const voters = members.filter((each) => each.voter).length;
  // Beyond `MAX_VOTERS` no learner is promoted, so the voter would stay for good.
  if (voters % 2 === 1 || voters > MAX_VOTERS) return true;
  const kept = members.filter((each) => each !== voter);
  const met = [...peers.peers, ...peers.former, voter].map(asOutsider);
  const others = peers.unknownAmong(peers.outsidersAmong([...met, ...outsiders], kept));
  // Count addresses, because at most one process is alive at each.
  return new Set([...kept, ...others].map(({ address }) => address)).size <= voters;
}

/** The configuration of the leader's next entry. At most one voter changes, so any two consecutive majorities overlap. */
export function reconfigure(
  context: Context,
  peers: PeerTable,
  current: Configuration,
  health: MemberHealth,
): Configuration {
  const kept = withOneVoterChanged(
    current.members.filter((member) => member.voter || !health.isUnwanted(member)),
    health,
  );
  // A joiner whose earlier incarnation still votes waits for that one's removal: one id cannot be two servers.
  const admitted = health.joiners.filter(({ peer }) => !kept.some(({ id }) => id === peer.id));
  const members = [...kept, ...admitted.map(({ peer }) => ({ ...peer, voter: false }))].map(
    (member) =>
      member.listed || !peers.listed.includes(member.address)
        ? member
        : { ...member, listed: true },
  );
  // A proven group need not track new outsiders, because their groups cannot become proven without its members.
  if (current.stage === 'proven') {
    const isSame =
      members.length === current.members.length &&
      members.every((member, at) => member === current.members[at]);
    // If a leader's clock was ahead, `provenFrom` lies in the future and blocks `atMostOnce` runs. Correct it, but only
    // after the claims that were dated by that clock have been refused: an earlier group may have granted them, and
    // they would be granted again. The second margin keeps ordinary skew between two leaders from counting as a wrong
    // clock.
    const provenFrom = context.time.unixMs + CLOCK_SKEW_MS;
    if (health.hasOutlivedOldRequests && current.provenFrom > provenFrom + CLOCK_SKEW_MS)
      return { ...current, members, provenFrom };
    return isSame ? current : { ...current, members };
  }

  // Whoever was in a group with a joiner may still be running that group.
  const pasts = admitted.flatMap(({ past }) => past?.configuration ?? []);
  const outsiders = peers.outsidersAmong(
    [...current.outsiders, ...pasts.flatMap(peersOf)],
    members,
  );
  // A process that has always been alone cannot know that `join` lists everybody, so its lack of outsiders proves nothing.
  const established =
    [current, ...pasts].some((each) => each.established) ||
    members.length >= majority(context.options.voters ?? DEFAULT_VOTERS);
  const next = { ...current, members, outsiders, established };
  // Wait until each member has this group's snapshot. If a partition cut off a member before that, it would not know
  // that this group can go on without it, and could help to start a second group.
  const allHaveSnapshot = admitted.length === 0 && kept.every(health.isInSync);
  if (current.stage === 'forming' && !allHaveSnapshot) return next;
  const all = peers.outsiders(outsiders, members);
  // All members must answer, because a silent one may have joined another group. Such a group may also have granted the
  // runs that were due before now.
  if (all.length === 0 && established && members.every(health.isResponsive)) {
    return { ...next, stage: 'proven', provenFrom: context.time.unixMs + CLOCK_SKEW_MS };
  }
  if (current.stage === 'forming') {
    const isLive = ({ id }: Outsider): boolean => peers.peers.some((peer) => peer.id === id);
    // A live peer is about to join, and may bring the record of a run that this group would otherwise grant again.
    if (health.isGathering && all.some(isLive)) return next;
    // Otherwise both sides of a partition would grant.
    if (!outnumber(context, peers, members.length, all)) return next;
  }
  const outnumbered = outsiders.map((peer) => ({ ...peer, wasOutnumbered: true }));
  return { ...next, stage: 'running', outsiders: outnumbered };
}
