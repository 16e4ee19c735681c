import type { RingDesc } from './desc.ts';
import { hasSameTopology } from './instance.ts';

/** How much two versions of a ring differ. As `CompareResult` in dskit. R-29 */
export type RingDifference = 'equal' | 'states-and-heartbeats' | 'different';

/** What changed from one version of a ring to the next. */
export interface RingChange {
  readonly difference: RingDifference;
  /** The positions of the entries that were replaced. Incomplete when the versions are `different`. */
  readonly replaced: readonly number[];
}

/** Compares two versions of a ring. Entries that both versions share are skipped. */
export function compareRings(before: RingDesc, after: RingDesc): RingChange {
  const replaced: number[] = [];
  if (before.size !== after.size) return { difference: 'different', replaced };
  let difference: RingDifference = 'equal';
  for (let i = 0; i < before.size; i++) {
    const old = before.instances[i];
    const now = after.instances[i];
    if (old === undefined || now === undefined || old === now) continue;
    replaced.push(i);
    if (!hasSameTopology(old, now)) return { difference: 'different', replaced };
    if (old.stateCode !== now.stateCode || old.heartbeatUnixS !== now.heartbeatUnixS) {
      difference = 'states-and-heartbeats';
    }
  }
  return { difference, replaced };
}
