import { isQuorum, MAX_VOTERS, type Member, majority } from './configuration.ts';

/** What the leader knows about its members. */
export interface VoterFacts {
  readonly leaderId: string;
  /** It has answered within the last second. */
  readonly isResponsive: (member: Member) => boolean;
  /** It holds an entry of this term. */
  readonly isInSync: (member: Member) => boolean;
  /** It is leaving, probably dead, long silent, or has asked to join as a new incarnation. */
  readonly isUnwanted: (member: Member) => boolean;
  /** Whether an unwanted voter can go now. */
  readonly mayRemove: (voter: Member) => boolean;
  /** Members in one zone fail together. */
  readonly zoneOf: (member: Member) => string;
}

/**
 * Adds or removes at most one voter, towards {@link wantedVoters}. With two changes at once, the old and the new
 * majority need not overlap.
 */
export function withOneVoterChanged(
  members: readonly Member[],
  facts: VoterFacts,
): readonly Member[] {
  const { isResponsive, isInSync, isUnwanted, mayRemove } = facts;
  const withVote = (member: Member, voter: boolean): readonly Member[] =>
    members.map((each) => (each === member ? { ...each, voter } : each));
  const voters = members.filter(({ voter }) => voter);
  const removals = voters
    .filter(isUnwanted)
    .filter(mayRemove)
    .map((gone) => members.filter((each) => each !== gone));
  const wanted = wantedVoters(members, facts);
  const learners = wanted.filter(({ voter }) => !voter);
  // A learner that lags or is silent would raise the quorum without helping to reach it.
  const promotions = learners.filter((each) => isInSync(each) && isResponsive(each));
  // A surplus voter stays until its replacement is a voter, and while any voter is unresponsive. So a replacement can
  // exceed `MAX_VOTERS` by one, and no further learner is promoted until the surplus voter is demoted.
  const mayDemote =
    (learners.length === 0 || voters.length > MAX_VOTERS) && voters.every(isResponsive);
  const demotions = mayDemote ? voters.filter((each) => !wanted.includes(each)) : [];
  const steps = [
    ...removals,
    ...demotions.slice(0, 1).map((member) => withVote(member, false)),
    ...promotions
      .slice(0, voters.length > MAX_VOTERS ? 0 : 1)
      .map((member) => withVote(member, true)),
  ];
  // A change takes effect when it is written, so one that the new voters cannot commit would stop the group.
  return steps.find((next) => isQuorum(next, isResponsive)) ?? members;
}

/**
 * Picks up to {@link MAX_VOTERS} members, round robin over the zones. Current voters come first, to avoid needless
 * changes.
 */
function wantedVoters(members: readonly Member[], facts: VoterFacts): readonly Member[] {
  const { leaderId, isResponsive, isInSync, isUnwanted, zoneOf } = facts;
  const meritOf = (member: Member): number => {
    if (member.voter) return member.id === leaderId ? 3 : 2;
    return isInSync(member) && isResponsive(member) ? 1 : 0;
  };
  const sizes = new Map<string, number>();
  const turns = members
    .filter((member) => !isUnwanted(member))
    .sort((a, b) => meritOf(b) - meritOf(a))
    .map((member) => {
      const zone = zoneOf(member);
      const turn = (sizes.get(zone) ?? 0) + 1;
      sizes.set(zone, turn);
      return { member, turn };
    })
    .sort((a, b) => a.turn - b.turn)
    .slice(0, MAX_VOTERS);
  // Drop voters until a majority survives the loss of the largest zone, whose size is the last `turn`. With fewer than
  // three zones, no choice achieves that.
  while (sizes.size >= 3 && turns.length - (turns.at(-1)?.turn ?? 0) < majority(turns.length))
    turns.pop();
  return turns.map(({ member }) => member);
}
