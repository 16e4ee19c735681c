import type { MemberState } from '../events.ts';

/** What {@link judge} needs to know about a member. */
export interface Known {
  readonly state: MemberState;
  readonly incarnation: number;
}

/** What {@link judge} needs to know about a message. */
export type Claim =
  | {
      readonly type: 'alive';
      readonly incarnation: number;
      /** Whether the member has another address than before, and if so, whether it may take over the name. */
      readonly moved: 'no' | 'reclaim' | 'conflict';
    }
  | { readonly type: 'suspect' | 'dead'; readonly incarnation: number };

/**
 * `replace`: the claim supersedes what is known. `confirm`: the member is suspect already, and this is one more
 * accusation. `conflict`: two members use one name. `stale`: the claim is outdated.
 */
export type Verdict = 'replace' | 'confirm' | 'conflict' | 'stale';

/** The largest incarnation. A member can only get it by refuting forged accusations. G-35 */
export const MAX_INCARNATION = 0xffff_ffff;

/** Which claims override what is known: SWIM §4.2, with `left` and with conflicts as in memberlist. G-5 */
export function judge(known: Known, claim: Claim): Verdict {
  if (claim.type === 'alive') {
    if (claim.moved === 'conflict') return 'conflict';
    return claim.moved === 'reclaim' || isNewer(known, claim.incarnation) ? 'replace' : 'stale';
  }
  if (claim.incarnation < known.incarnation || isGone(known.state)) return 'stale';
  return claim.type === 'suspect' && known.state === 'suspect' ? 'confirm' : 'replace';
}

/**
 * Whether an alive message with this incarnation is newer than what is known. The incarnation must be higher, except
 * for the largest one: it refutes accusations with the same incarnation, because there is no higher one. G-35
 */
function isNewer(known: Known, incarnation: number): boolean {
  if (incarnation > known.incarnation) return true;
  const isAccused = known.state === 'suspect' || known.state === 'dead';
  return isAccused && incarnation === MAX_INCARNATION;
}

/** Whether the member is dead or has left. */
export function isGone(state: MemberState): boolean {
  return state === 'dead' || state === 'left';
}
