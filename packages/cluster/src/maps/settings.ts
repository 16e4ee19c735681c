import { isRecord, unknownOption, withoutUndefined } from '@ml/runtime';
import { ClusterOptionsError } from '../errors.ts';

const MIB = 1024 * 1024;
/** An item has to fit one message of 16 MiB. */
const MAX_ITEM_BYTES = 15 * MIB;
/** A JavaScript `Map` holds 2^24 entries, and tombstones are among them. */
const MAX_MAP_ITEMS = 10_000_000;
const MAX_TOMBSTONE_BYTES = 1024 * MIB;

/** The limits of maps. Use the same on all members. Sizes count keys and JSON values in UTF-8. */
export interface MapSettings {
  /** The largest item that `set()` accepts. Default 8 MiB, at most 15 MiB. */
  readonly maxItemBytes: number;
  /** `set()` does not grow a map beyond this size. Default 256 MiB. */
  readonly maxMapBytes: number;
  /** `set()` does not grow a map beyond this many items. Default 2,000,000, at most 10,000,000. */
  readonly maxMapItems: number;
  /** How long a tombstone is kept, and so the longest partition that cannot undo a delete. Default 25 hours. */
  readonly tombstoneTtlMs: number;
  /**
   * Memory for the tombstones of all maps; each counts its key and 256 bytes. Beyond it the oldest are dropped, with a
   * warning. Default 256 MiB, at most 1 GiB.
   */
  readonly maxTombstoneBytes: number;
  /** How long a read waits for a new member to catch up before it rejects. Default 30 s. */
  readonly loadTimeoutMs: number;
}

const DEFAULTS: MapSettings = {
  maxItemBytes: 8 * MIB,
  maxMapBytes: 256 * MIB,
  maxMapItems: 2_000_000,
  // A day, and the time to find each other again.
  tombstoneTtlMs: 25 * 3_600_000,
  maxTombstoneBytes: 256 * MIB,
  loadTimeoutMs: 30_000,
};

/** About 9,000 years, so that sums of such times stay safe integers. */
export const MAX_TTL_MS: number = 2 ** 48;

const MAXIMA: Readonly<Record<string, number>> = {
  maxItemBytes: MAX_ITEM_BYTES,
  maxMapItems: MAX_MAP_ITEMS,
  maxTombstoneBytes: MAX_TOMBSTONE_BYTES,
};

/** @throws {ClusterOptionsError} */
export function mapSettings(given: Partial<MapSettings> = {}): MapSettings {
  const isObject = isRecord(given);
  const wrong = isObject ? unknownOption(given, Object.keys(DEFAULTS)) : 'use an object of limits';
  if (wrong !== undefined) throw new ClusterOptionsError(`the option maps: ${wrong}`);
  const settings = { ...DEFAULTS, ...withoutUndefined(given) };
  for (const [name, value] of Object.entries(settings)) {
    const max = MAXIMA[name] ?? MAX_TTL_MS;
    if (Number.isInteger(value) && value >= 1 && value <= max) continue;
    throw new ClusterOptionsError(
      `the option maps.${name} is ${String(value)}; use an integer from 1 to ${max}`,
    );
  }
  return settings;
}
