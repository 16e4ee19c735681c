import { type OptionRules, optionRules, withoutUndefined } from '@ml/runtime';
import { checkRules } from '../arguments.ts';

/** What can wait for one member, however full the other queues are. */
export const MIN_QUEUE_BYTES: number = 16 * 1024 * 1024;
/** Data that cannot be evicted may take this share of the budget. The rest is left to caches and counters. */
const KEPT_SHARE = 0.9;
/** What other members have accepted is stored up to this share, so that replicas converge after writes that crossed. */
const REPLICATED_SHARE = 1.2;

/** The option `memory`. Use the same on all members. */
export interface MemorySettings {
  /**
   * Heap for maps, tombstones, sharded maps, counters and caches together, by our estimate. Caches and counters are evicted
   * to stay within it, and other writes are refused at 90 % of it. Default: 60 % of the heap limit.
   */
  readonly maxBytes: number;
  /**
   * Memory outside the heap for unsent messages, to all members together. A member's queue can always hold 16 MiB.
   * Default: half of `maxBytes`, up to 512 MiB.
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

  /** Without `maxBytes` there is no budget, as in a simulation. @throws {ClusterOptionsError} */
  constructor(given: Partial<MemorySettings> = {}) {
    checkRules('the option memory', given, RULES);
    const { maxBytes = Number.POSITIVE_INFINITY } = given;
    const maxQueueBytes = Number.isFinite(maxBytes)
      ? Math.min(maxBytes / 2, 32 * MIN_QUEUE_BYTES)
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
    return this.settings.maxBytes * KEPT_SHARE;
  }

  add(bytes: () => number, isEvictable: boolean): void {
    (isEvictable ? this.#evictable : this.#kept).push(bytes);
  }

  /** Why a write that needs so many bytes is refused. */
  refusal(bytes: number): string | undefined {
    if (bytes <= 0 || this.keptBytes + bytes <= this.maxKeptBytes) return undefined;
    return `the maps take ${this.keptBytes} bytes of heap, and memory.maxBytes is ${this.settings.maxBytes}; delete items, or raise the heap limit or that option`;
  }

  hasRoomToReplicate(bytes: number): boolean {
    return bytes <= 0 || this.keptBytes + bytes <= this.settings.maxBytes * REPLICATED_SHARE;
  }

  /** Whether an evictable store of this size has to evict. Small ones are spared, so that one cannot starve another. */
  mustEvict(bytes: number): boolean {
    const { maxBytes } = this.settings;
    const roomBytes = Math.max(maxBytes - this.keptBytes, maxBytes * (1 - KEPT_SHARE));
    return bytes > roomBytes / this.#evictable.length && this.evictableBytes > roomBytes;
  }
}

/** The heap that text takes. V8 needs two bytes for each character if one is beyond Latin-1. */
export function heapBytesOf(length: number, utf8Bytes: number): number {
  return utf8Bytes === length ? utf8Bytes : 2 * length;
}

function sum(parts: readonly (() => number)[]): number {
  let bytes = 0;
  for (const part of parts) bytes += part();
  return bytes;
}
