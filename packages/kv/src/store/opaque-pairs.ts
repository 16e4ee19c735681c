import type { Clock } from '@ml/runtime';
import { crc32 } from '@ml/wire';
import type { KeyValuePair } from '../codecs/key-value-pair.ts';

/**
 * The size limits for the kept copies of whole values, and of changes. Together with the store's default size of 16
 * MiB, they stay below the 20 MiB that members accept in a full state.
 */
const MAX_WHOLE_BYTES = 2 * 1024 * 1024;
const MAX_CHANGE_BYTES = 1024 * 1024;
/** What a copy costs beside its bytes. This overhead also bounds the number of copies. */
const COPY_OVERHEAD_BYTES = 128;
const MAX_LIFETIME_MS = 150_000;

interface Copy {
  readonly key: string;
  readonly bytes: Uint8Array;
  readonly deleted: boolean;
  readonly expiresAt: number;
}

/**
 * Recent pairs of codecs that this member does not know, kept for members that join through it. This member cannot
 * merge them, so it keeps the last whole value of each key and the recent changes, and the joining member merges them
 * with its own codec. A copy expires well before the tombstones that could contradict it, so it cannot resurrect a
 * removed item. K-24
 */
export class OpaquePairs {
  readonly #clock: Clock;
  readonly #lifetimeMs: number;
  /** The pairs by key. */
  readonly #whole = new Copies(MAX_WHOLE_BYTES);
  /** The changes, keyed by length and checksum, because each change arrives several times. */
  readonly #changes = new Copies(MAX_CHANGE_BYTES);

  constructor(clock: Clock, tombstoneTimeoutMs: number) {
    this.#clock = clock;
    this.#lifetimeMs = Math.min(tombstoneTimeoutMs / 2 || MAX_LIFETIME_MS, MAX_LIFETIME_MS);
  }

  /** Keeps a copy of `bytes`, the encoded `pair`. With `isWhole` it replaces the key's previous whole value. */
  add({ key, deleted }: KeyValuePair, bytes: Uint8Array, isWhole: boolean): void {
    const now = this.#expire();
    if (this.#isDeleted(key)) return;
    const copy = {
      key,
      bytes: new Uint8Array(deleted ? [] : bytes),
      deleted,
      expiresAt: now + this.#lifetimeMs,
    };
    if (isWhole || deleted) this.#whole.set(key, copy);
    else this.#changes.set(`${bytes.length} ${crc32(bytes)}`, copy);
  }

  /** Whether a whole value or the deletion of this key is held. */
  has(key: string): boolean {
    return this.#whole.byId.has(key);
  }

  /** The keys that have a recent copy. */
  keys(): readonly string[] {
    return [...new Set(this.#copies().map(({ key }) => key))];
  }

  /** The encoded pairs for a joining member. */
  pairs(): readonly Uint8Array[] {
    return this.#copies().map(({ bytes }) => bytes);
  }

  #copies(): readonly Copy[] {
    this.#expire();
    return [...this.#whole.byId.values(), ...this.#changes.byId.values()].filter(
      ({ key }) => !this.#isDeleted(key),
    );
  }

  #isDeleted(key: string): boolean {
    return this.#whole.byId.get(key)?.deleted === true;
  }

  /** Drops the expired copies, and returns the current time. */
  #expire(): number {
    const now = this.#clock.now();
    this.#whole.expire(now);
    this.#changes.expire(now);
    return now;
  }
}

/** Copies in the order of their arrival. When the size limit is reached, the oldest copies are dropped. */
class Copies {
  readonly byId = new Map<string, Copy>();
  readonly #maxBytes: number;
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  set(id: string, copy: Copy): void {
    this.#delete(id);
    if (costOf(copy) > this.#maxBytes) return;
    this.byId.set(id, copy);
    this.#bytes += costOf(copy);
    this.#dropWhile(() => this.#bytes > this.#maxBytes);
  }

  expire(now: number): void {
    this.#dropWhile(({ expiresAt }) => expiresAt <= now);
  }

  #dropWhile(condition: (oldest: Copy) => boolean): void {
    for (const [id, copy] of this.byId) {
      if (!condition(copy)) return;
      this.#delete(id);
    }
  }

  #delete(id: string): void {
    const copy = this.byId.get(id);
    if (copy !== undefined) this.#bytes -= costOf(copy);
    this.byId.delete(id);
  }
}

function costOf({ key, bytes }: Copy): number {
  return COPY_OVERHEAD_BYTES + key.length + bytes.length;
}
