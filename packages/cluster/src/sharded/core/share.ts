import { epochOf, type LostAttempt } from './operation.ts';

/** A suffix for a caller's id in `attempts`. That key holds the caller's last counted attempt of the previous epoch. */
export const EARLIER = '\n';
/**
 * The most retries of one caller that a share records. The earliest are kept, because the later ones went to an owner
 * that had already stopped reading.
 */
const MAX_REPEATS = 256;

/** What one owner has added to a counter since `stamp`. Only that owner changes it, and raises `revision` each time. */
export interface Share {
  readonly owner: string;
  readonly stamp: number;
  count: number;
  revision: number;
  /**
   * For each caller, the number of its last attempt that `count` includes. Rate limits record it only after the owner
   * was declared dead.
   */
  attempts: Record<string, number> | undefined;
  /**
   * The retried increments in `count`. Any member removes a record once it knows whether the former owner has counted
   * that increment too.
   */
  repeats?: readonly Repeat[] | undefined;
}

/** Increments that a caller has retried after their answer was lost. The former owner may have counted them too. */
export interface Repeat {
  readonly caller: string;
  readonly lost: readonly LostAttempt[];
  readonly by: number;
}

/** Whether `share` is the newer of two copies of one share. */
export function isLater(share: Share, than: Share | undefined): boolean {
  if (share.revision !== than?.revision) return share.revision > (than?.revision ?? -1);
  return (share.repeats?.length ?? 0) < (than.repeats?.length ?? 0);
}

/** Whether one of the shares has counted one of the lost attempts. */
export function isCounted(shares: readonly Share[], { caller, lost }: Repeat): boolean {
  return shares.some(({ owner, attempts }) =>
    [attempts?.[caller], attempts?.[caller + EARLIER]].some((last = 0) =>
      lost.some(
        ({ owner: to, number }) =>
          to === owner && number <= last && epochOf(number) === epochOf(last),
      ),
    ),
  );
}

const numberOf = ({ lost }: Repeat): number => lost[0]?.number ?? 0;

/** Adds the record of a retry. The increments of one lost batch share a record. */
export function withRepeat(repeats: readonly Repeat[], added: Repeat): readonly Repeat[] {
  const own = repeats.filter(({ caller }) => caller === added.caller);
  const same = own.findLast((each) => numberOf(each) === numberOf(added));
  if (same !== undefined && JSON.stringify(same.lost) === JSON.stringify(added.lost))
    return repeats.with(repeats.indexOf(same), { ...same, by: same.by + added.by });
  const latest = own.reduce((one, other) => (numberOf(other) > numberOf(one) ? other : one), added);
  return [...repeats, added].filter((each) => own.length < MAX_REPEATS || each !== latest);
}

/**
 * Subtracts from a share the retried increments that another share has counted too. Every member that merges these
 * shares gets the same result.
 */
export function withoutDuplicates(share: Share, _at: number, all: readonly Share[]): Share {
  if (share.repeats === undefined) return share;
  const repeats = share.repeats.filter((repeat) => !isCounted(all, repeat));
  const duplicates = share.repeats.filter((repeat) => isCounted(all, repeat));
  const count = duplicates.reduce((sum, { by }) => sum - by, share.count);
  return { ...share, count, repeats: repeats.length > 0 ? repeats : undefined };
}
