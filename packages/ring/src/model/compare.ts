import type { RingDesc } from './desc.ts';
import { hasSameTopology, type InstanceDesc } from './instance.ts';
import { byId } from './merge.ts';

/** How much two versions of a ring differ. As `CompareResult` in dskit. */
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
  const [olds, nows] = [before.instances, after.instances];
  for (let i = 0; i < olds.length; i++) {
    const old = olds[i];
    const now = nows[i];
    if (old === now || old === undefined || now === undefined) continue;
    replaced.push(i);
    if (!hasSameTopology(old, now)) return { difference: 'different', replaced };
    if (old.stateCode !== now.stateCode || old.heartbeatUnixS !== now.heartbeatUnixS) {
      difference = 'states-and-heartbeats';
    }
  }
  return { difference, replaced };
}

/** The entries of `after` that are not the same objects in `before`. Of the others, it reads no field. */
export function changedEntries(before: RingDesc, after: RingDesc): readonly InstanceDesc[] {
  const [olds, nows] = [before.instances, after.instances];
  const changed: InstanceDesc[] = [];
  for (let i = 0, k = 0; i < nows.length; i++) {
    const now = nows[i] as InstanceDesc;
    while (olds[k] !== now && k < olds.length && byId(olds[k] as InstanceDesc, now) <= 0) k++;
    if (olds[k] === now) k++;
    else changed.push(now);
  }
  return changed;
}
