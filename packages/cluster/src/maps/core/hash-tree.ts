import { HASH_RANGE } from './item.ts';

/** The branches of the root, and the leaves of each branch. Part of the wire format. */
export const FAN_OUT = 64;
export const LEAVES: number = FAN_OUT * FAN_OUT;

/** What the tree holds. */
export interface Hashed {
  readonly leaf: number;
  readonly hash: number;
}

/**
 * A hash tree of fixed shape. A node's hash is the sum of the hashes below it, so a change costs the same at any size and
 * the order of changes does not matter. An empty node has the hash 0.
 */
export class HashTree<T extends Hashed> {
  /** A set takes three times the heap of an array, and a leaf has only some hundred of a million elements. */
  readonly #contents = new Map<number, T[]>();
  readonly #leaves = new Float64Array(LEAVES);
  readonly #branches = new Float64Array(FAN_OUT);
  #root = 0;

  get root(): number {
    return this.#root;
  }

  branches(): number[] {
    return Array.from(this.#branches);
  }

  /** The hashes of the leaves of one branch. Leaf `n` belongs to branch `Math.floor(n / FAN_OUT)`. */
  leavesOf(branch: number): number[] {
    return Array.from(this.#leaves.subarray(branch * FAN_OUT, (branch + 1) * FAN_OUT));
  }

  hashOfLeaf(leaf: number): number {
    return this.#leaves[leaf] ?? 0;
  }

  contentsOf(leaf: number): T[] {
    return [...(this.#contents.get(leaf) ?? [])];
  }

  add(element: T): void {
    const contents = this.#contents.get(element.leaf);
    if (contents === undefined) this.#contents.set(element.leaf, [element]);
    else contents.push(element);
    this.#sum(element.leaf, element.hash);
  }

  /** Call it before the element takes its new hash. */
  rehash(element: T, hash: number): void {
    this.#sum(element.leaf, plus(hash, HASH_RANGE - element.hash));
  }

  remove(element: T): void {
    const contents = this.#contents.get(element.leaf) ?? [];
    const at = contents.indexOf(element);
    if (at >= 0) contents.splice(at, 1);
    this.#sum(element.leaf, HASH_RANGE - element.hash);
  }

  #sum(leaf: number, hash: number): void {
    const branch = Math.floor(leaf / FAN_OUT);
    this.#leaves[leaf] = plus(this.hashOfLeaf(leaf), hash);
    this.#branches[branch] = plus(this.#branches[branch] ?? 0, hash);
    this.#root = plus(this.#root, hash);
  }
}

function plus(one: number, other: number): number {
  const sum = one + other;
  return sum < HASH_RANGE ? sum : sum - HASH_RANGE;
}
