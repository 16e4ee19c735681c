import type { MemberlistKv } from '@ml/kv';
import { ringCodec } from '@ml/ring';
import { crashTombstone, FORGOTTEN_ADDR, unreplacedUnixSOf } from '@ml/ring/internal';
import { type InstanceDesc, RingDesc } from '@ml/ring/model';
import type { RingWatch } from './ring-watch.ts';
import { storedRing } from './rings.ts';

/** The most recent crashes of a ring whose tombstones are kept. */
const MAX_KEPT = 100;
/** A tombstone is renewed at this share of its lifetime. */
const RENEWAL_SHARE = 1 / 2;
/**
 * A renewed tombstone is dated back by this share of its lifetime. The newer entry wins a merge, so it then loses against
 * the heartbeats of an instance that was only cut off, and against a forget that is still on its way here.
 */
const BACKDATE_SHARE = 1 / 5;
/** A node whose clock is further ahead of half of the ring renews nothing: its tombstones would win against heartbeats. */
const MAX_CLOCK_LEAD_MS = 30_000;

/**
 * Renews the tombstones of the crashed instances that are missing, so that a node that starts later misses them too. A
 * tombstone is also renewed after a registration, which that node could otherwise take for the replacement.
 * @param timeoutMs the lifetime of a tombstone; 0: unlimited
 */
export async function keepCrashTombstones(
  kv: MemberlistKv,
  ring: RingWatch,
  timeoutMs: number,
): Promise<void> {
  const due = (): readonly InstanceDesc[] => dueTombstones(kv, ring, timeoutMs || Infinity);
  if (kv.state.type !== 'running' || kv.waitingFor !== undefined || due().length === 0) return;
  await kv.client(ringCodec).cas(ring.key, (desc = RingDesc.empty) => {
    const tombstones = due();
    return tombstones.length === 0 ? undefined : RingDesc.of([...desc.instances, ...tombstones]);
  });
}

function dueTombstones(
  kv: MemberlistKv,
  { key, departures, heartbeats, stored: seen }: RingWatch,
  timeoutMs: number,
): readonly InstanceDesc[] {
  const crashes = departures.missing.filter(({ isMarkedCrash }) => isMarkedCrash);
  if (crashes.length === 0) return [];
  const behind = seen.instances.filter(
    ({ id }) => heartbeats.clockLeadMsOver(id) > MAX_CLOCK_LEAD_MS,
  );
  if (2 * behind.length >= seen.size) return [];
  const stored = storedRing(kv, key);
  const unixMs = kv.runtime.clock.unixMs();
  const unreplacedUnixS = seen.instances.reduce(
    (latest, one) => Math.max(latest, one.registeredUnixS),
    0,
  );
  return crashes.slice(-MAX_KEPT).flatMap(({ id, zone, crashedUnixMs = 0 }) => {
    const crashedUnixS = Math.floor(crashedUnixMs / 1000);
    const former = stored.get(id);
    if (former !== undefined) {
      if (!former.isLeft || former.addr === FORGOTTEN_ADDR) return [];
      const isOld = unixMs - former.heartbeatUnixS * 1000 > RENEWAL_SHARE * timeoutMs;
      if (!isOld && unreplacedUnixS <= Math.max(crashedUnixS, unreplacedUnixSOf(former))) return [];
    }
    const backdatedUnixS = Math.floor((unixMs - BACKDATE_SHARE * timeoutMs) / 1000);
    const unixS = Math.max(backdatedUnixS, (former?.heartbeatUnixS ?? crashedUnixS) + 1);
    return crashTombstone({ id, zone, crashedUnixS, unreplacedUnixS }, unixS);
  });
}
