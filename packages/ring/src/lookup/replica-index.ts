import { firstAbove } from '../model/token-search.ts';
import type { Topology } from './topology.ts';

/**
 * Positions of instances. Two bytes are enough for nearly every ring: that halves the memory of the index, and lookups
 * take a tenth less time.
 */
type Positions = Uint16Array | Uint32Array;

/**
 * The replicas of every key, worked out in advance. A key belongs to the first token above it. Its replicas are the owners
 * of that token and of the tokens that follow, but only one in each group: a zone, or a single instance in a ring without
 * zone awareness. R-32
 */
export class ReplicaIndex {
  /** Replicas of each key: the replication factor, or the number of groups if there are fewer. */
  readonly width: number;
  /** {@link width} positions of instances for each token, in the order in which their tokens follow it. */
  readonly replicas: Positions;
  readonly #tokens: Uint32Array;
  /** Where the tokens with a given prefix begin, so that {@link find} has to search only those. */
  readonly #starts: Uint32Array;
  readonly #prefixShift: number;

  constructor(
    topology: Topology,
    options: { readonly replicationFactor: number; readonly zoneAwarenessEnabled: boolean },
  ) {
    const { tokens, owners } = topology;
    const groupOf = groupsOf(topology, options.zoneAwarenessEnabled);
    const first = firstReplicas(owners, groupOf, options.replicationFactor);
    this.width = first.length;
    this.replicas = allReplicas(owners, groupOf, first);
    this.#tokens = tokens;
    // Chooses the number of prefix bits so that one or two tokens share a prefix on average. One bit more would double
    // the table, and lookups in a ring of 500 000 tokens would take nearly twice as long, because less of it would fit
    // into the processor's cache.
    this.#prefixShift = Math.min(31, Math.clz32(tokens.length) + 1);
    this.#starts = startsOf(tokens, this.#prefixShift);
  }

  /** Where the replicas of `key` begin in {@link replicas}. */
  find(key: number): number {
    return this.rangeOf(key) * this.width;
  }

  /** The number of the first token above `key`, or the number of tokens if there is none. */
  rangeOf(key: number): number {
    const prefix = key >>> this.#prefixShift;
    const from = this.#starts[prefix] ?? 0;
    const to = this.#starts[prefix + 1] ?? 0;
    return firstAbove(this.#tokens, key, from, to);
  }
}

/**
 * The replicas of each token, followed by the replicas of the keys above the last token, which wrap around to the
 * ring's first token.
 *
 * The replicas of a token are its owner, followed by all but one of the next token's replicas. The replica that is left
 * out is the one in the owner's group or, if there is no such replica, the last. So one pass from the last token to the
 * first finds them all.
 */
function allReplicas(
  owners: Uint32Array,
  groupOf: Uint32Array,
  first: readonly number[],
): Positions {
  const width = first.length;
  const length = (owners.length + 1) * width;
  const replicas = groupOf.length <= 65_536 ? new Uint16Array(length) : new Uint32Array(length);
  replicas.set(first, owners.length * width);
  for (let i = owners.length - 1; i >= 0; i--) {
    const owner = owners[i] ?? 0;
    const group = groupOf[owner];
    const next = (i + 1) * width;
    let to = next - width;
    replicas[to++] = owner;
    for (let from = next; to < next; from++) {
      const other = replicas[from] ?? 0;
      if (groupOf[other] !== group) replicas[to++] = other;
    }
  }
  return replicas;
}

/**
 * Numbers the group of each instance; a key has at most one replica in each group. With zone awareness, the group is
 * the zone's index. Any other instance is a group of its own, numbered after the zones.
 */
function groupsOf({ zones, zoneOf }: Topology, zoneAware: boolean): Uint32Array {
  return zoneOf.map((zone, position) =>
    zoneAware && zones[zone] !== '' ? zone : zones.length + position,
  );
}

/** The first instances along the ring, each of another group. */
function firstReplicas(owners: Uint32Array, groupOf: Uint32Array, count: number): number[] {
  const replicas: number[] = [];
  for (let i = 0; i < owners.length && replicas.length < count; i++) {
    const owner = owners[i] ?? 0;
    if (!replicas.some((other) => groupOf[other] === groupOf[owner])) replicas.push(owner);
  }
  return replicas;
}

/**
 * For each prefix (the top bits of a token), the index of the first token with that prefix or a higher one. The last
 * element is the number of tokens.
 */
function startsOf(tokens: Uint32Array, prefixShift: number): Uint32Array {
  const starts = new Uint32Array(2 ** (32 - prefixShift) + 1);
  for (const token of tokens) {
    const after = (token >>> prefixShift) + 1;
    starts[after] = (starts[after] ?? 0) + 1;
  }
  for (let prefix = 1; prefix < starts.length; prefix++) {
    starts[prefix] = (starts[prefix] ?? 0) + (starts[prefix - 1] ?? 0);
  }
  return starts;
}
