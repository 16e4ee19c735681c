import type { InstanceDesc } from './instance.ts';

/** A key of `versions` that no component of dskit has. Readers of a ring skip tombstones, but members relay them whole. */
const LAST_HEARTBEAT = 0x6d6cn;

/** The tombstone of an instance that others drop for its silence. It keeps the last heartbeat, which a plain one loses. R-77 */
export function droppedTombstone(instance: InstanceDesc, nowUnixMs: number): InstanceDesc {
  const { heartbeatUnixS, state } = instance;
  const tombstone = instance.tombstone(Math.max(Math.floor(nowUnixMs / 1000), heartbeatUnixS));
  // It had announced its stop.
  if (state === 'LEAVING') return tombstone;
  return tombstone.with({
    versions: new Map([[LAST_HEARTBEAT, BigInt(Math.max(0, heartbeatUnixS))]]),
  });
}

/** The last heartbeat of a crashed instance, from its {@link droppedTombstone}. Undefined for any other tombstone. */
export function crashedUnixSOf(tombstone: InstanceDesc): number | undefined {
  const unixS = tombstone.versions.get(LAST_HEARTBEAT);
  return unixS === undefined ? undefined : Number(unixS);
}
