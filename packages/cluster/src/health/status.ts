import type { JoinReadiness } from '@ml/kv/internal';
import type { BrokenLink } from '../connections/message-transport.ts';
import type { ClusterMember } from '../members/members.ts';
import type { Feature } from '../peers/feature.ts';

/** A problem with a member or its cluster. */
export interface StatusReason {
  /**
   * These make a member not ready:
   *
   * - `joining`: it has not found its cluster yet.
   * - `unreachable`: no other member can reach its advertised address.
   * - `loading`: it has not copied or loaded the maps yet, or they do not fit its memory.
   * - `stopping`: it is shutting down, or has stopped.
   *
   * These leave it ready, because restarting it or taking its traffic away would not help:
   *
   * - `busy`: the event loop of a member, perhaps this one, lags by about a second or more.
   * - `lease`: this member was blocked, and its calls wait until the others have taken it back.
   * - `suspect`: another member does not answer.
   * - `broken-link`: there is no direct connection to a live member.
   * - `jobs`: no job can run, for example without a quorum.
   * - `locks`: no lock can be granted.
   * - `backups`: a crash could now lose keys of a sharded map or a rate limit.
   * - `store`: the database of the option `persist` has failed, is behind, or has a user outside the cluster.
   * - `memory`: the maps are full, or nearly.
   * - `clock`: the wall clocks of two members disagree.
   *
   * Later versions may add codes.
   */
  readonly code: string;
  /** One sentence for the operator. */
  readonly message: string;
}

/** A member's health. Plain JSON, so that a probe can return it. */
export interface ClusterStatus {
  /** Whether this process should get traffic. For readiness probes. */
  readonly ready: boolean;
  /** Whether `reasons` is empty. For alerts, not for probes: all members turn unhealthy together. */
  readonly healthy: boolean;
  /** Live members, this one included. */
  readonly members: number;
  readonly reasons: readonly StatusReason[];
}

/** What {@link statusOf} depends on. */
export interface StatusFacts {
  readonly readiness: JoinReadiness;
  /** Why the latest attempt to join a seed failed. */
  readonly joinError: string | undefined;
  readonly isStopping: boolean;
  readonly members: readonly ClusterMember[];
  /** The lag of each busy member in milliseconds, by id. */
  readonly busy: ReadonlyMap<string, number>;
  readonly brokenLinks: readonly BrokenLink[];
  readonly features: readonly Feature[];
}

export function statusOf(facts: StatusFacts): ClusterStatus {
  const notReady = notReadyReason(facts);
  const reasons = notReady === undefined ? [] : [notReady];
  if (notReady?.code !== 'stopping') reasons.push(...degradations(facts));
  return {
    ready: notReady === undefined,
    healthy: reasons.length === 0,
    members: facts.members.length,
    reasons,
  };
}

function notReadyReason(facts: StatusFacts): StatusReason | undefined {
  const { readiness } = facts;
  const waiting = readiness.type === 'waiting' ? readiness : undefined;
  if (waiting?.stage === 'failed') return { code: 'stopping', message: waiting.reason };
  if (facts.isStopping || waiting?.stage === 'stopping') {
    return { code: 'stopping', message: 'this member is shutting down or has stopped' };
  }
  if (waiting?.stage === 'reach') return { code: 'unreachable', message: waiting.reason };
  if (waiting !== undefined) {
    const cause = facts.joinError === undefined ? '' : `; last error: ${facts.joinError}`;
    return { code: 'joining', message: waiting.reason + cause };
  }
  return facts.features.map((feature) => feature.notReady?.()).find(Boolean);
}

function degradations(facts: StatusFacts): readonly StatusReason[] {
  const { members, busy, brokenLinks, features } = facts;
  return [
    ...Array.from(busy, ([id, lagMs]) => ({
      code: 'busy',
      message: `${id} is busy: its event loop lags by ${lagMs} ms`,
    })),
    ...members
      .filter(({ id, state }) => state === 'suspect' && !busy.has(id))
      .map(({ id, host }) => ({ code: 'suspect', message: `${id} at ${host} does not answer` })),
    ...brokenLinks.map(({ member, via }) => ({
      code: 'broken-link',
      message: `no direct connection to ${member}; messages ${routeOf(member, via)}`,
    })),
    ...features
      .flatMap((feature) => Object.entries(feature.problems?.() ?? {}))
      .flatMap(([code, message]) => (message === undefined ? [] : [{ code, message }])),
  ];
}

function routeOf(member: string, via: string | undefined): string {
  if (via === undefined) return 'are queued';
  return via === member ? 'use a connection that it has opened' : `are relayed by ${via}`;
}
