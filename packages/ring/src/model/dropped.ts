import { InstanceDesc } from './instance.ts';

/**
 * The tombstone of a silent instance records its last heartbeat. The entry's own heartbeat field holds the time of the
 * removal, and the wire format has no other field for it. So it is stored in `versions`, the map from component numbers
 * to versions, under this made-up component number. That is harmless: no component of dskit has this number, and
 * readers of a ring skip tombstones.
 */
const LAST_HEARTBEAT = 0x6d6cn;
/** A second such number, for {@link Crash.unreplacedUnixS}. */
const UNREPLACED = 0x6d6dn;

/** The address in the tombstone of an instance that will not return. R-62 */
export const FORGOTTEN_ADDR = 'forgotten';

/** Why a member removes other instances: their heartbeats have stopped, or an operator says that they will not return. */
export type DropReason = 'silent' | 'forgotten';

/** The tombstone of an instance that a local writer has removed. Without a reason, it is the same as dskit's. R-77 */
export function tombstoneOf(
  instance: InstanceDesc,
  nowUnixMs: number,
  reason: DropReason | undefined,
): InstanceDesc {
  const { heartbeatUnixS, state } = instance;
  // Peers refuse a tombstone that is older than the entry. R-17
  const tombstone = instance.tombstone(Math.max(Math.floor(nowUnixMs / 1000), heartbeatUnixS));
  if (reason === 'forgotten') return tombstone.with({ addr: FORGOTTEN_ADDR });
  // Only the tombstone of a crashed instance records its last heartbeat. An instance that was LEAVING did not crash.
  if (reason === undefined || state === 'LEAVING') return tombstone;
  return tombstone.with({
    versions: new Map([[LAST_HEARTBEAT, BigInt(Math.max(0, heartbeatUnixS))]]),
  });
}

/** The last heartbeat of an instance that was removed because it had gone silent. Undefined for any other tombstone. */
export function crashedUnixSOf(tombstone: InstanceDesc): number | undefined {
  const unixS = tombstone.versions.get(LAST_HEARTBEAT);
  return unixS === undefined ? undefined : Number(unixS);
}

/** What a member knows of a crashed instance that nothing has replaced. */
export interface Crash {
  readonly id: string;
  readonly zone: string;
  readonly crashedUnixS: number;
  /** No instance that has registered up to this time has replaced it. */
  readonly unreplacedUnixS: number;
}

/** A new tombstone, dated `unixS`, that keeps a crash known to members that start later. */
export function crashTombstone(crash: Crash, unixS: number): InstanceDesc {
  const { id, zone, crashedUnixS, unreplacedUnixS } = crash;
  const versions = new Map([
    [LAST_HEARTBEAT, BigInt(crashedUnixS)],
    [UNREPLACED, BigInt(unreplacedUnixS)],
  ]);
  return InstanceDesc.of({ id, zone }).tombstone(unixS).with({ versions });
}

/** {@link Crash.unreplacedUnixS} of a {@link crashTombstone}. 0 for any other tombstone. */
export function unreplacedUnixSOf(tombstone: InstanceDesc): number {
  return Number(tombstone.versions.get(UNREPLACED) ?? 0);
}
