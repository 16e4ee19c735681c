import type { Optional } from '@ml/runtime';
import { type OptionRules, optionRules, withoutUndefined } from '@ml/runtime/internal';
import { checkRules, MAX_TTL_MS } from '../arguments.ts';

const MIB = 1024 * 1024;
/** An item has to fit one message of 16 MiB. */
const MAX_ITEM_BYTES = 15 * MIB;
/** A JavaScript `Map` holds 2^24 entries, and tombstones are among them. */
const MAX_MAP_ITEMS = 10_000_000;
const MAX_TOMBSTONE_BYTES = 1024 * MIB;

/** The limits of maps. Use the same on all members. Sizes count keys and JSON values in UTF-8. */
export interface MapSettings {
  /** The largest item that `set()` accepts. Default and maximum 15 MiB. */
  readonly maxItemBytes: number;
  /** `set()` does not grow a map beyond this size. Default 256 MiB. */
  readonly maxMapBytes: number;
  /** `set()` does not grow a map beyond this many items. Default 2,000,000, at most 10,000,000. */
  readonly maxMapItems: number;
  /** How long a tombstone is kept, and so the longest partition that cannot undo a delete. Default 25 hours. */
  readonly tombstoneTtlMs: number;
  /**
   * Memory for the tombstones of all maps; each counts its key and 256 bytes. Beyond it, or beyond a quarter of
   * `memory.maxBytes`, the map with the most drops its oldest, with a warning. Default 256 MiB, at most 1 GiB.
   */
  readonly maxTombstoneBytes: number;
  /** How long a read waits for a new member to catch up before it rejects. Default: not set, which means 30 s from the join, and longer while a member is busy. */
  readonly loadTimeoutMs: number;
}

/**
 * The settings with their defaults. `loadTimeoutMs` stays undefined if it was not given, because only its default grows
 * under load.
 */
export type ResolvedMapSettings = Omit<MapSettings, 'loadTimeoutMs'> & Partial<MapSettings>;

const DEFAULTS: ResolvedMapSettings = {
  maxItemBytes: MAX_ITEM_BYTES,
  maxMapBytes: 256 * MIB,
  maxMapItems: 2_000_000,
  // Tombstones outlast a one-day partition, plus an hour to rejoin.
  tombstoneTtlMs: 25 * 3_600_000,
  maxTombstoneBytes: 256 * MIB,
};

const RULES: OptionRules<MapSettings> = {
  maxItemBytes: optionRules.integer(1, MAX_ITEM_BYTES),
  maxMapBytes: optionRules.integer(1, MAX_TTL_MS),
  maxMapItems: optionRules.integer(1, MAX_MAP_ITEMS),
  tombstoneTtlMs: optionRules.integer(1, MAX_TTL_MS),
  maxTombstoneBytes: optionRules.integer(1, MAX_TOMBSTONE_BYTES),
  loadTimeoutMs: optionRules.integer(1, MAX_TTL_MS),
};

/** @throws {ClusterOptionsError} */
export function mapSettings(given: Optional<MapSettings> = {}): ResolvedMapSettings {
  checkRules('the option maps', given, RULES);
  return { ...DEFAULTS, ...withoutUndefined(given) };
}
