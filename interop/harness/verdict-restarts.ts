import type { RingDesc } from '@ml/ring/model';
import { expect } from 'vitest';

import {
  judgeRestarts,
  type ReplicationSnapshot,
} from '../../apps/server/src/verdicts/judgement.ts';

/** How many instances and zones were judged each way. A run in which one count stays 0 has checked little. */
export interface RestartCounts {
  safe: number;
  unsafe: number;
  safeZones: number;
}

/**
 * Expects "safe to restart" for exactly those healthy instances that dskit can do without, and for no zone that it needs.
 * @param worksWithout asks dskit whether the ring works while these instances restart
 */
export async function compareRestarts(
  {
    ring,
    desc,
    what,
  }: { readonly ring: ReplicationSnapshot; readonly desc: RingDesc; readonly what: string },
  worksWithout: (ids: readonly string[]) => Promise<boolean>,
  counts: RestartCounts,
): Promise<void> {
  const healthy = desc.instances.filter(
    (one, at) => one.state === 'ACTIVE' && ring.inspection.isFresh(at, ring.unixMs),
  );
  const canRestart = async (ids: readonly string[]): Promise<boolean> =>
    (await worksWithout(ids)) && ids.length < healthy.length;
  const verdict = judgeRestarts(ring, () => false);
  const safe = await Promise.all(healthy.map(({ id }) => canRestart([id])));
  expect([...verdict.instances], what).toEqual(
    healthy.filter((_, at) => safe[at]).map(({ id }) => id),
  );
  for (const zone of verdict.zones) {
    const ids = healthy.filter((one) => one.zone === zone).map(({ id }) => id);
    expect(await canRestart(ids), `${zone} in ${what}`).toBe(true);
  }
  counts.safe += verdict.instances.size;
  counts.unsafe += healthy.length - verdict.instances.size;
  counts.safeZones += verdict.zones.length;
}
