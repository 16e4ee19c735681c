import type { InstanceDesc } from '../model/instance.ts';
import { hashKey } from '../model/key.ts';
import { TOKEN_SPACE } from '../model/tokens.ts';

/**
 * A key that is assigned to an instance. `distance` is a pseudo-random number that is computed from the hashes of the
 * two. A key prefers the instance with the smallest distance, and a full instance keeps the keys with the smallest
 * distances.
 */
interface Claim {
  readonly key: string;
  readonly distance: number;
}

interface Bin {
  readonly instance: InstanceDesc;
  readonly hash: number;
  readonly weight: number;
  readonly capacity: number;
  readonly claims: Claim[];
  /**
   * Of the keys that this instance has had to reject for lack of room, the one with the smallest distance. The instance
   * would reject any farther key too.
   */
  rejected: Claim | undefined;
}

/** Computing this many distances takes about as long as one lookup in the ring. */
const DISTANCES_PER_LOOKUP = 10;

/**
 * Assigns keys by weighted rendezvous hashing with bounded loads. Each key goes to its nearest instance, and a full instance
 * passes its farthest key on. That is Gale and Shapley's deferred acceptance, so the order of the keys does not matter.
 *
 * The result must never change: instances of different releases have to agree. Yields the cost of each step, in lookups.
 * @param instances sorted by id, each with tokens
 */
export function* balance(
  keys: readonly string[],
  instances: readonly InstanceDesc[],
): Generator<number, ReadonlyMap<string, InstanceDesc>> {
  const bins = binsOf(instances, keys.length);
  const owners = new Map<string, InstanceDesc>();
  const unplaced = [...keys];
  for (let key = unplaced.pop(); key !== undefined; key = unplaced.pop()) {
    const { bin, distance } = nearest(bins, key);
    if (bin === undefined) break;
    owners.set(key, bin.instance);
    bin.claims.push({ key, distance });
    yield 1 + bins.length / DISTANCES_PER_LOOKUP;
    if (bin.claims.length <= bin.capacity) continue;
    bin.rejected = bin.claims.sort(compareClaims).pop();
    if (bin.rejected !== undefined) unplaced.push(bin.rejected.key);
    yield bin.capacity / DISTANCES_PER_LOOKUP;
  }
  return owners;
}

/** The most keys that {@link balance} can give any of the instances. */
export function loadBound(keyCount: number, instances: readonly InstanceDesc[]): number {
  return binsOf(instances, keyCount).reduce((most, { capacity }) => Math.max(most, capacity), 0);
}

function binsOf(instances: readonly InstanceDesc[], keyCount: number): readonly Bin[] {
  const total = instances.reduce((sum, { tokens }) => sum + tokens.size, 0);
  return instances.map((instance) => {
    const weight = instance.tokens.size;
    const capacity = Math.max(
      Math.ceil((keyCount * weight) / total),
      Math.floor((11 * keyCount * weight) / (10 * total)),
    );
    // The instance's hash is mixed twice. Otherwise a key that equals the instance's id would have the same hash, and
    // their XOR would be 0.
    const hash = mix(mix(hashKey(instance.id)));
    return { instance, hash, weight, capacity, claims: [], rejected: undefined };
  });
}

/** The nearest bin for a key. Skips the bins that are known to have no room for the key. */
function nearest(bins: readonly Bin[], key: string): { bin: Bin | undefined; distance: number } {
  const hash = mix(hashKey(key));
  let best: Bin | undefined;
  let least = Number.POSITIVE_INFINITY;
  for (const bin of bins) {
    // Exponentially distributed, so that each bin is the nearest in proportion to its weight.
    const distance = -Math.log((mix(hash ^ bin.hash) + 1) / TOKEN_SPACE) / bin.weight;
    if (distance >= least) continue;
    if (bin.rejected !== undefined && compareClaims({ key, distance }, bin.rejected) >= 0) continue;
    best = bin;
    least = distance;
  }
  return { bin: best, distance: least };
}

function compareClaims(a: Claim, b: Claim): number {
  return a.distance - b.distance || Number(a.key > b.key) - Number(a.key < b.key);
}

/** The finalizer of MurmurHash3. FNV alone gives `shard-1` and `shard-2` similar hashes. */
function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return (second ^ (second >>> 16)) >>> 0;
}
