import type { Census } from './census.ts';
import type { Context } from './context.ts';
import {
  type Absentee,
  isQuorum,
  legacyOf,
  type Member,
  majority,
  type Roll,
  type Seat,
} from './document.ts';
import { CLOCK_SKEW_MS } from './run.ts';

/** More voters would make commits slower, not safer. Other members still run jobs. */
export const MAX_VOTERS = 7;
/** Without the option `voters`, `atMostOnce` jobs first need a majority of this many processes. */
export const DEFAULT_VOTERS = 3;

/** A process that asks for a seat, with the roll of the group that it has given up. */
export interface Applicant {
  readonly seat: Seat;
  readonly past: Roll | undefined;
}

/** What the leader knows about its members. */
export interface Attendance {
  readonly applicants: readonly Applicant[];
  /** It has answered within the last second. */
  readonly isResponsive: (member: Member) => boolean;
  /** It holds a version of this term. */
  readonly isInSync: (member: Member) => boolean;
  /** It is leaving, probably dead or long silent. */
  readonly isUnwanted: (member: Member) => boolean;
  /** A new group waits a moment for the peers within reach, which may bring records. */
  readonly isGathering: boolean;
}

/** How many members must hold a grant before the run starts, besides a majority of the voters. */
export function minimumOf({ options }: Context): number {
  return options.voters === undefined ? 1 : majority(options.voters);
}

/** Whether so many processes may start jobs without the absent ones. */
export function outnumber(
  { options }: Context,
  census: Census,
  count: number,
  absent: readonly Absentee[],
): boolean {
  // With `voters: 1` the program says that one process is enough, whatever else `join` lists.
  const missing = census.missing(absent).filter(({ id }) => id !== '' || options.voters !== 1);
  // The rolls of several groups can name an address and the processes that were there, of which one at most is alive.
  const addresses = new Set(missing.map(({ address }) => address));
  return count > addresses.size && count >= majority(options.voters ?? 1);
}

/** The roll of the leader's next version. At most one voter changes, so any two consecutive majorities overlap. */
export function nextRoll(
  context: Context,
  census: Census,
  roll: Roll,
  attendance: Attendance,
): Roll {
  const { applicants } = attendance;
  const seated = withOneVoterChanged(
    roll.members.filter((member) => member.voter || !attendance.isUnwanted(member)),
    attendance,
  );
  const admitted = applicants.filter(({ seat }) => !seated.some(({ id }) => id === seat.id));
  const members = [...seated, ...admitted.map(({ seat }) => ({ ...seat, voter: false }))].map(
    (member) =>
      member.listed || !census.listed.includes(member.address)
        ? member
        : { ...member, listed: true },
  );
  // A proven group ignores the pasts: those groups cannot become proven without its members.
  if (roll.stage === 'proven') {
    const isSame =
      members.length === roll.members.length &&
      members.every((member, at) => member === roll.members[at]);
    return isSame ? roll : { ...roll, members };
  }

  const pasts = admitted.flatMap(({ past }) => past ?? []);
  const unproven = census.unaccounted([...roll.unproven, ...pasts.flatMap(legacyOf)], members);
  const established =
    [roll, ...pasts].some((each) => each.established) ||
    members.length >= majority(context.options.voters ?? DEFAULT_VOTERS);
  const next = { ...roll, members, unproven, established };
  const absent = census.absent(unproven, members);
  if (absent.length === 0 && established && members.every(attendance.isResponsive)) {
    return { ...next, stage: 'proven', provenFrom: context.time.unixMs + CLOCK_SKEW_MS };
  }
  if (roll.stage === 'forming') {
    const isExpected = ({ id }: Absentee): boolean => census.peers.some((peer) => peer.id === id);
    if (attendance.isGathering && absent.some(isExpected)) return next;
    if (!outnumber(context, census, members.length, absent)) return next;
  }
  const writtenOff = unproven.map((seat) => ({ ...seat, writtenOff: true }));
  return { ...next, stage: 'running', unproven: writtenOff };
}

function withOneVoterChanged(
  members: readonly Member[],
  { isResponsive, isInSync, isUnwanted }: Attendance,
): readonly Member[] {
  const voters = members.filter(({ voter }) => voter);
  const removals = voters.filter(isUnwanted).map((gone) => members.filter((each) => each !== gone));
  const candidates = members.filter((each) => !each.voter && isInSync(each) && isResponsive(each));
  const promotions = (voters.length < MAX_VOTERS ? candidates.slice(0, 1) : []).map((candidate) =>
    members.map((each) => (each === candidate ? { ...each, voter: true } : each)),
  );
  // A change takes effect when it is written, so one that the new voters cannot commit would stop the group.
  return [...removals, ...promotions].find((next) => isQuorum(next, isResponsive)) ?? members;
}
