import { CodecError } from '../errors.ts';
import type { Codec } from './codec.ts';
import { parseJsonObject } from './json-object.ts';
import type { Mergeable, MergeOutcome } from './mergeable.ts';
import { checkSize, DEFAULT_MAX_VALUE_BYTES } from './protobuf.ts';

const ID = 'counter';

/** One process's increments and decrements of a counter. Both only grow. */
interface Share {
  readonly added: number;
  readonly taken: number;
}

const NOTHING: Share = { added: 0, taken: 0 };

/**
 * The shares of all processes in a counter: a PN-counter. Immutable. Each process writes only its own share, so no change
 * can replace another. A merge keeps the larger numbers of each share.
 */
export class CounterShares implements Mergeable<CounterShares> {
  readonly shares: ReadonlyMap<string, Share>;

  constructor(shares: ReadonlyMap<string, Share> = new Map()) {
    this.shares = shares;
  }

  /** The sum over all processes. */
  get total(): number {
    let total = 0;
    for (const { added, taken } of this.shares.values()) total += added - taken;
    return total;
  }

  /** A copy in which the process `name` has added `amount`, or subtracted it if it is negative. */
  add(name: string, amount: number): CounterShares {
    const { added, taken } = this.shares.get(name) ?? NOTHING;
    const share = amount > 0 ? { added: added + amount, taken } : { added, taken: taken - amount };
    return new CounterShares(new Map(this.shares).set(name, share));
  }

  merge(incoming: CounterShares): MergeOutcome<CounterShares> {
    if (!(incoming instanceof CounterShares)) throw new TypeError('only counters merge');
    const change = new Map<string, Share>();
    for (const [name, theirs] of incoming.shares) {
      const ours = this.shares.get(name) ?? NOTHING;
      if (theirs.added <= ours.added && theirs.taken <= ours.taken) continue;
      change.set(name, {
        added: Math.max(ours.added, theirs.added),
        taken: Math.max(ours.taken, theirs.taken),
      });
    }
    if (change.size === 0) return { value: this, change: undefined };
    return {
      value: new CounterShares(new Map([...this.shares, ...change])),
      change: new CounterShares(change),
    };
  }

  mergeContent(): readonly string[] {
    return [...this.shares.keys()];
  }

  /** Shares are never removed, so there are no tombstones. */
  removeTombstones(): {
    readonly value: CounterShares;
    readonly total: number;
    readonly removed: number;
  } {
    return { value: this, total: 0, removed: 0 };
  }
}

/** The codec of counters, with the id `counter`. Plain JSON: `{"<process>": [<added>, <taken>]}`. */
export const counterCodec: Codec<CounterShares> = {
  id: ID,
  encode: ({ shares }) => {
    const json = Object.fromEntries([...shares].map(([name, s]) => [name, [s.added, s.taken]]));
    return new TextEncoder().encode(JSON.stringify(json));
  },
  decode: (bytes) => {
    checkSize(ID, bytes, DEFAULT_MAX_VALUE_BYTES);
    try {
      const shares = Object.entries(parseJsonObject(bytes));
      return new CounterShares(new Map(shares.map(([name, share]) => [name, readShare(share)])));
    } catch (error) {
      throw new CodecError(ID, 'the bytes are not a counter', { cause: error });
    }
  },
  check: ({ shares }) => {
    for (const { added, taken } of shares.values()) {
      if (isCount(added) && isCount(taken)) continue;
      const most = Number.MAX_SAFE_INTEGER;
      throw new CodecError(
        ID,
        `one process cannot add more than ${most}, or subtract more than that`,
      );
    }
  },
};

function readShare(json: unknown): Share {
  const share: readonly unknown[] = Array.isArray(json) ? json : [];
  const [added, taken] = share;
  if (share.length === 2 && isCount(added) && isCount(taken)) return { added, taken };
  throw new TypeError('a share is not a pair of non-negative integers');
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}
