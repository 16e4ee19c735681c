import type { CoreContext } from './context.ts';
import type { MemberEntry } from './member-table.ts';

/** Just above the time in which a dial to a lost machine fails. */
const CHECK_MS = 2500;
/** A check that is later than this follows a pause, and its messages may be stale. K-65 */
const LATE_MS = 500;

/**
 * Calls `resend` if most targets of a round turn out to have vanished. A broadcast uses up its transmissions in less than a
 * second, long before a packet is known to have failed, so the remaining members would wait for a push/pull. G-86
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
