import type { Resolution } from '@ml/dns-discovery';
import type { JoinFailure } from '@ml/gossip/join';
import { errorMessage } from '@ml/runtime';

/** The first step of joining that a member has not completed. */
export type JoinStage =
  /** The listener, gossip and the store are being started. */
  | 'start'
  /** There is no address to join: nothing was found, or every lookup failed. */
  | 'dns'
  /** Addresses are known, but no other member has answered yet. */
  | 'join'
  /** This member knows others, but none of them can reach it. They will declare it dead. */
  | 'reach'
  /** The member is leaving, or has left. */
  | 'stopping'
  /** Starting failed, or joining was given up. */
  | 'failed';

/** Whether the member has joined its cluster, and if not, what it is waiting for. */
export type JoinReadiness =
  | { readonly type: 'ready' }
  | { readonly type: 'waiting'; readonly stage: JoinStage; readonly reason: string };

/** The result of the join at startup, so far. */
export type JoinProgress =
  | { readonly type: 'pending' }
  /** This many addresses answered. Our own is one of them if the join entries lead to it. */
  | { readonly type: 'answered'; readonly count: number }
  | { readonly type: 'failed'; readonly error: unknown };

/** What {@link joinReadiness} depends on. */
export interface JoinFacts {
  /** Join entries as configured, one by one. */
  readonly entries: readonly string[];
  readonly progress: JoinProgress;
  /** The latest answer of DNS discovery; `undefined` before the first. */
  readonly resolution: Resolution | undefined;
  /** The addresses whose last join failed. */
  readonly failures?: readonly JoinFailure[] | undefined;
  /** Members that are alive or suspect, this one included. */
  readonly members: number;
  /** The address that this member advertises, if no other member can reach it there. */
  readonly unreachableAt?: string | undefined;
  /** It has been ready, or has known another member. Default false. */
  readonly hasJoined?: boolean;
  /** Time since the start, in milliseconds. */
  readonly upMs: number;
}

/**
 * How long a member that finds only itself waits for others before it counts as the first of its cluster, in
 * milliseconds. Members that start at the same time are in DNS by then.
 */
const FIRST_MEMBER_GRACE_MS = 15_000;

/**
 * How long a listed address that is silent, or a failed lookup, counts as a sign of other members. Below the minute that
 * `ready()` and reads wait by default, so that a dead address in `join` does not fail them.
 */
export const SEARCH_LIMIT_MS = 45_000;
/** A longer wait is explained in the log. */
export const EXPLAIN_MS = 3000;

/** How many addresses or problems a reason lists. */
const MAX_LISTED = 5;

/** Whether a started member has found its cluster. Without join entries there is none to find. S-30 */
export function joinReadiness(facts: JoinFacts): JoinReadiness {
  const { entries, progress, resolution, members, upMs, unreachableAt } = facts;
  if (unreachableAt !== undefined) {
    const reason = `no other member can reach this node at ${unreachableAt}; check the advertised address and firewalls`;
    return { type: 'waiting', stage: 'reach', reason };
  }
  // The last member of a cluster has all its data, and is the only one that can take traffic.
  if (entries.length === 0 || members > 1 || facts.hasJoined) return { type: 'ready' };
  if (progress.type === 'answered' && progress.count > 0) {
    const doubt = doubtOf(facts);
    const leftMs = (doubt === undefined ? FIRST_MEMBER_GRACE_MS : SEARCH_LIMIT_MS) - upMs;
    if (leftMs <= 0) return { type: 'ready' };
    const reason = `${doubt ?? 'the join entries lead to this node only'}; waiting ${Math.ceil(leftMs / 1000)} s for others before it counts as the first`;
    return { type: 'waiting', stage: 'join', reason };
  }
  const plain = entries.filter((entry) => !entry.includes('+'));
  const found = [...new Set([...plain, ...(resolution?.addresses ?? [])])];
  if (found.length === 0) return { type: 'waiting', stage: 'dns', reason: dnsReason(resolution) };
  const listed = found.slice(0, MAX_LISTED).join(', ') + (found.length > MAX_LISTED ? ', …' : '');
  const gaveUp = progress.type === 'failed' ? ` (${errorMessage(progress.error)})` : '';
  const reason = `no member has answered yet at ${listed}${gaveUp}`;
  return { type: 'waiting', stage: 'join', reason };
}

/** Why a member that has reached only itself may not be alone. */
function doubtOf({ failures = [], resolution }: JoinFacts): string | undefined {
  const silent = failures.find(
    ({ address, isSilent }) => isSilent && resolution?.addresses.includes(address),
  );
  if (silent === undefined) return resolution?.failures[0]?.message;
  return `the join entries list ${silent.address}, which has not answered yet`;
}

function dnsReason(resolution: Resolution | undefined): string {
  if (resolution === undefined) return 'the join entries are being looked up';
  const problems = [
    ...resolution.failures.map(({ message }) => message),
    ...resolution.notFound.map((entry) => `nothing found for ${JSON.stringify(entry)}`),
  ];
  return problems.slice(0, MAX_LISTED).join('; ');
}
