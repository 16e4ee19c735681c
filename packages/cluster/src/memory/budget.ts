import type { Optional } from '@ml/runtime';
import { type OptionRules, optionRules, withoutUndefined } from '@ml/runtime/internal';
import { checkRules } from '../arguments.ts';
import { Headroom, type Heap } from './headroom.ts';

/** The bytes that can always be queued for one member, however full the other queues are. */
export const MIN_QUEUE_BYTES: number = 16 * 1024 * 1024;
/** Data that cannot be evicted may take this share of the budget. The rest is left to caches and counters. */
const KEPT_SHARE = 0.9;
/**
 * Writes of other members are stored up to this share of the budget, so that replicas converge after concurrent writes
 * near the limit.
 */
const REPLICATED_SHARE = 1.2;
/** The default budget, as a share of the heap limit. */
const HEAP_SHARE = 0.8;
/**
 * The *sure budget*: the share of the heap that the state gets unless the heap is certain to run out. By default,
 * caches and counters never get more, because they would fill any room.
 */
const SURE_HEAP_SHARE = 0.6;
/**
 * Beyond the sure budget, writes and then replication stop when the whole heap is this full. V8 collects garbage
 * continuously from 75 % of a small heap on, and ends such a process from 80 % on. The two limits are far apart because
 * each member measures a different amount of garbage, and none must refuse to replicate what another has accepted.
 */
const FULL_FOR_WRITES = 0.72;
const FULL_FOR_REPLICATION = 0.89;
/** The limit while a hash table is resized, and exists twice. V8 fails that allocation from about 95 % on. */
const FULL_WHILE_RESIZING = 0.93;
/**
 * A new member can need a little more heap than the one that it replaces. It may add this share of the heap to the data that it
 * has loaded, until the heap is as full as the second share. Otherwise a deploy would stop the writes of a nearly full cluster.
 */
const GROWTH_AFTER_LOADING = 0.01;
const FULL_AFTER_LOADING = 0.78;
/**
 * How full the heap may be for writes if the maps are persisted. Comparing them with a database, or filling one, needs
 * sets of all entries. With small items those take 5 % of the heap, and the total has to stay below 80 %.
 */
const FULL_WITH_DATABASE = 0.73;
/** Caches and counters may fill this share of the sure budget, however large the rest is. */
const MIN_EVICTABLE_SHARE = 0.05;
/** Up to this share of the sure budget, the headroom is only sampled, and limits nothing. */
const WARM_UP_SHARE = 0.75;
/** A state within these shares of the heap is never refused for what the rest of the program takes. */
const SMALL_FOR_WRITES = 0.05;
const SMALL_FOR_REPLICATION = 0.06;
/** How many major collections must agree before the heap counts as full. A single sample can be full of new garbage. */
const CERTAIN_AFTER_COLLECTIONS = 3;
const BEYOND_LATIN_1 = /[^\0-\xff]/;

/** The option `memory`. Use the same on all members. */
export interface MemorySettings {
  /**
   * Heap for maps, tombstones, sharded maps, counters and caches together, by our estimate. Caches and counters are evicted
   * to stay within it, and other writes are refused at 90 % of it. Default: not set, which means 80 % of the heap limit,
   * but beyond 60 % only what the rest of the program leaves, and nothing for caches and counters.
   */
  readonly maxBytes: number;
  /**
   * Memory outside the heap for unsent messages, to all members together. A member's queue can always hold 16 MiB.
   * Default: half of the `maxBytes` that you give, or 30 % of the heap limit; up to 512 MiB.
   */
  readonly maxQueueBytes: number;
}

const RULES: OptionRules<MemorySettings> = {
  maxBytes: optionRules.integer(1, Number.MAX_SAFE_INTEGER),
  maxQueueBytes: optionRules.integer(1, Number.MAX_SAFE_INTEGER),
};

/** One budget for all state that a member holds. */
export class MemoryBudget {
  readonly settings: MemorySettings;
  readonly #kept: (() => number)[] = [];
  readonly #evictable: (() => number)[] = [];
  /** The part of the budget that does not depend on the headroom. */
  readonly #sureBytes: number;
  /** Undefined if the program has set `maxBytes`. */
  readonly #headroom: Headroom | undefined;
  /**
   * A second, optimistic estimate of the headroom. If even this one finds the heap full, it overrules the sure budget.
   */
  readonly #ceiling: Headroom | undefined;
  readonly #heap: Heap | undefined;
  readonly #heapLimitBytes: number;
  #loadableShare: number = FULL_AFTER_LOADING;
  /** {@link keptBytes} when this member had loaded the cluster's data. */
  #loadedBytes: number | undefined;

  /** Without `maxBytes` and a heap there is no budget, as in a simulation. @throws {ClusterOptionsError} */
  constructor(given: Optional<MemorySettings> = {}, heap?: Heap) {
    checkRules('the option memory', given, RULES);
    const limitBytes = heap?.limitBytes ?? Number.POSITIVE_INFINITY;
    const { maxBytes = Math.floor(HEAP_SHARE * limitBytes) } = given;
    this.#heap = heap;
    this.#heapLimitBytes = limitBytes;
    this.#sureBytes = given.maxBytes ?? Math.floor(SURE_HEAP_SHARE * limitBytes);
    this.#headroom = given.maxBytes === undefined ? heap && new Headroom(heap) : undefined;
    this.#ceiling = heap && new Headroom(heap, CERTAIN_AFTER_COLLECTIONS);
    // The first sample, before a load fills the heap with garbage.
    this.#ceiling?.upTo(1, 0);
    const maxQueueBytes = Number.isFinite(maxBytes)
      ? Math.min(this.#sureBytes / 2, 32 * MIN_QUEUE_BYTES)
      : MIN_QUEUE_BYTES;
    this.settings = { maxBytes, maxQueueBytes, ...withoutUndefined(given) };
  }

  /** What cannot be evicted. */
  get keptBytes(): number {
    return sum(this.#kept);
  }

  get evictableBytes(): number {
    return sum(this.#evictable);
  }

  /** The limit of {@link keptBytes}. */
  get maxKeptBytes(): number {
    return this.#writeLimit(0);
  }

  add(bytes: () => number, isEvictable: boolean): void {
    (isEvictable ? this.#evictable : this.#kept).push(bytes);
  }

  /** Says that the maps are stored in a database. */
  noteDatabase(): void {
    this.#loadableShare = FULL_WITH_DATABASE;
  }

  /** Says that the cluster's data has been loaded. Only the first call counts. */
  noteLoaded(): void {
    this.#loadedBytes ??= this.keptBytes;
  }

  /** Why a write that needs so many bytes is refused. */
  refusal(bytes: number): string | undefined {
    if (bytes <= 0 || this.keptBytes + bytes <= this.#writeLimit(bytes)) return undefined;
    const rest =
      this.keptBytes + bytes > KEPT_SHARE * this.settings.maxBytes
        ? ''
        : ', but the rest of the program needs the room';
    return `the maps take ${this.keptBytes} bytes of heap, and memory.maxBytes is ${this.settings.maxBytes}${rest}; delete items, or raise the heap limit or that option`;
  }

  /** @param resizeBytes the size of a new hash table that storing these bytes would allocate */
  hasRoomToReplicate(bytes: number, resizeBytes: number = 0): boolean {
    const share = this.#headroom === undefined ? REPLICATED_SHARE : 1;
    if (bytes <= 0) return true;
    const fullShare = Math.min(
      FULL_FOR_REPLICATION,
      FULL_WHILE_RESIZING - resizeBytes / this.#heapLimitBytes,
    );
    const ceilingBytes = this.#ceilingAt(fullShare, SMALL_FOR_REPLICATION);
    return (
      this.keptBytes + bytes <=
      Math.min(ceilingBytes, this.#limit(share, FULL_FOR_REPLICATION, bytes))
    );
  }

  /**
   * Whether the heap is so full that V8 spends most of a bulk load collecting garbage. It reads the heap directly,
   * because the estimates would notice too late.
   */
  get isTight(): boolean {
    return (this.#heap?.used().oldBytes ?? 0) > FULL_AFTER_LOADING * this.#heapLimitBytes;
  }

  /** Whether an evictable store of this size has to evict. Small ones are spared, so that one cannot starve another. */
  mustEvict(bytes: number): boolean {
    const roomBytes = Math.max(this.#sureBytes - this.keptBytes, this.#minEvictableBytes);
    return bytes > roomBytes / this.#evictable.length && this.evictableBytes > roomBytes;
  }

  get #minEvictableBytes(): number {
    return this.#evictable.length === 0 ? 0 : this.#sureBytes * MIN_EVICTABLE_SHARE;
  }

  #writeLimit(growthBytes: number): number {
    const usual = this.#limit(KEPT_SHARE, FULL_FOR_WRITES, growthBytes);
    if (this.#headroom === undefined) return usual;
    // With a fuller heap, a replica could not load its maps again.
    const ceiling = this.#ceilingAt(this.#loadableShare, SMALL_FOR_WRITES);
    const granted = (this.#loadedBytes ?? 0) + GROWTH_AFTER_LOADING * this.#heapLimitBytes;
    if (granted <= usual) return Math.min(ceiling, usual);
    return Math.min(ceiling, granted, this.#limit(KEPT_SHARE, FULL_AFTER_LOADING, growthBytes));
  }

  /** The {@link keptBytes} at which a share of the heap is in use, even if the caches give way. */
  #ceilingAt(fullShare: number, leastShare: number): number {
    if (this.#ceiling === undefined) return Number.POSITIVE_INFINITY;
    const roomBytes = this.#ceiling.upTo(fullShare, this.keptBytes + this.evictableBytes);
    return Math.max(leastShare * this.#heapLimitBytes, roomBytes);
  }

  /** A share of the budget, less what would fill the heap beyond `fullShare`. */
  #limit(share: number, fullShare: number, growthBytes: number): number {
    const [least, most] = [share * this.#sureBytes, share * this.settings.maxBytes];
    if (this.#headroom === undefined) return most;
    const { keptBytes, evictableBytes } = this;
    if (keptBytes + growthBytes <= WARM_UP_SHARE * this.#sureBytes) {
      this.#headroom.warmUp(keptBytes + evictableBytes);
      return most;
    }
    const roomBytes =
      this.#headroom.upTo(fullShare, keptBytes + evictableBytes) -
      Math.max(evictableBytes, this.#minEvictableBytes);
    return Math.max(least, Math.min(most, roomBytes));
  }
}

/** The heap that text takes. V8 needs two bytes for each character if one is beyond Latin-1. */
export function heapOfText(text: string): number {
  return BEYOND_LATIN_1.test(text) ? 2 * text.length : text.length;
}

/** What a `Map` of this size allocates for its next key. V8 doubles it at each power of two, and a slot takes 28 bytes. */
export function heapOfResize(size: number): number {
  return (size & (size - 1)) === 0 ? 2 * 28 * size : 0;
}

function sum(parts: readonly (() => number)[]): number {
  let bytes = 0;
  for (const part of parts) bytes += part();
  return bytes;
}
