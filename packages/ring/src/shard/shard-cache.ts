/**
 * A cached shuffle shard, with the arguments for which it is valid. A shard with a *look-back* also has the instances
 * that were in it at any time during that period.
 */
export interface KeptShard<T> {
  readonly size: number;
  /** How far the request looks back, in milliseconds; 0: not at all. */
  readonly lookbackMs: number;
  /** The earliest start of a look-back period for which this shard is valid, in Unix seconds. */
  readonly fromUnixS: number;
  /** The latest such start. */
  readonly toUnixS: number;
  /**
   * The number of the shard's instances, as a measure of the memory that it takes. 0 if the shard is the whole ring,
   * which needs no token index of its own.
   */
  readonly members: number;
  readonly ring: T;
}

/**
 * The shards of one version of a ring, by the identifier that they were picked for. When the cache is full, the oldest
 * shards are evicted. R-25
 */
export class ShardCache<T> {
  readonly #maxMembers: number;
  readonly #kept = new Map<string, readonly KeptShard<T>[]>();
  #members = 0;

  /** @param maxMembers the limit on the members of all shards together. Each shard itself counts as one more member. */
  constructor(maxMembers: number) {
    this.#maxMembers = maxMembers;
  }

  /** @param sinceUnixS when the look-back begins; 0 without one. */
  get(identifier: string, size: number, lookbackMs: number, sinceUnixS: number): T | undefined {
    for (const shard of this.#kept.get(identifier) ?? []) {
      if (shard.size !== size || shard.lookbackMs !== lookbackMs) continue;
      if (sinceUnixS >= shard.fromUnixS && sinceUnixS <= shard.toUnixS) return shard.ring;
    }
    return undefined;
  }

  /** Replaces the shard of the same size and look-back, unless the cached shard is valid for later look-back periods. */
  set(identifier: string, shard: KeptShard<T>): void {
    const isSame = ({ size, lookbackMs }: KeptShard<T>): boolean =>
      size === shard.size && lookbackMs === shard.lookbackMs;
    const known = this.#kept.get(identifier) ?? [];
    if (known.some((other) => isSame(other) && other.fromUnixS > shard.fromUnixS)) return;
    const shards = [...known.filter((other) => !isSame(other)), shard];
    this.delete(identifier);
    this.#kept.set(identifier, shards);
    this.#members += membersOf(shards);
    for (const oldest of this.#kept.keys()) {
      if (this.#members <= this.#maxMembers) return;
      this.delete(oldest);
    }
  }

  /** Forgets all shards of an identifier. */
  delete(identifier: string): void {
    this.#members -= membersOf(this.#kept.get(identifier) ?? []);
    this.#kept.delete(identifier);
  }
}

function membersOf(shards: readonly KeptShard<unknown>[]): number {
  return shards.reduce((sum, { members }) => sum + members + 1, 0);
}
