import type { InstanceDesc } from './instance.ts';

/**
 * The key in `versions` under which a tombstone keeps the instance's last heartbeat. No component of dskit uses this
 * number. Readers of a ring skip tombstones, but members relay them with all their fields.
 */
const LAST_HEARTBEAT = 0x6d6cn;

/**
 * The tombstone of an instance that is forgotten because it has gone silent. Unlike a plain tombstone, it records the
 * instance's last heartbeat. R-77
 */
export function droppedTombstone(instance: InstanceDesc, nowUnixMs: number): InstanceDesc {
  const { heartbeatUnixS, state } = instance;
  const tombstone = instance.tombstone(Math.max(Math.floor(nowUnixMs / 1000), heartbeatUnixS));
  // An instance that had announced its stop did not crash, and gets a plain tombstone.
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
