import type { CoreContext } from './context.ts';
import type { MemberEntry } from './member-table.ts';

/**
 * The delay from a gossip round to the check of its targets. It is just above the time that a dial to a lost machine
 * takes to fail.
 */
const CHECK_MS = 2500;
/**
 * If the check's timer fires more than this much too late, the process was paused. The round's messages may then be
 * stale, and are not resent. K-65
 */
const LATE_MS = 500;

/**
 * Calls `resend` if most targets of a round turn out to have vanished. A broadcast reaches its retransmit limit in less
 * than a second, long before its packets are known to have failed. Without the resend, the members that are still
 * running would learn of it only at their next push/pull. G-86
 */
export function watchForLoss(
  { timers, isFailing }: CoreContext,
  now: number,
  targets: readonly MemberEntry[],
  resend: (now: number) => void,
): void {
  timers.set(now + CHECK_MS, (checkedAt) => {
    const { length } = targets.filter(({ identity }) => isFailing(identity.address));
    if (2 * length > targets.length && checkedAt - now <= CHECK_MS + LATE_MS) resend(checkedAt);
  });
}
