import { seededRandom } from '@ml/runtime';
import { describe, expect, test } from 'vitest';
import type { TokenRange } from '../../src/index.ts';
import { rangesInclude } from '../../src/lookup/token-ranges.ts';
import { PartitionRingDesc } from '../../src/partition/desc.ts';
import type { PartitionDesc } from '../../src/partition/partition.ts';
import { PartitionRing } from '../../src/partition/partition-ring.ts';
import { owner, partition, partitionRingOf, tokensOf } from '../support/partitions.ts';
import { hashOf, requestVectors } from '../support/request-vectors.ts';

const vectors = requestVectors.partitionRing;

const ring = new PartitionRing(
  PartitionRingDesc.of(
    Object.entries(vectors.partitions).map(([id, { state, stateTimestamp }]) =>
      partition(Number(id), state, stateTimestamp, tokensOf(Number(id))),
    ),
    Object.entries(vectors.owners).flatMap(([id, owners]) =>
      owners.map((name) => owner(name, Number(id), 1)),
    ),
  ),
);

function pairs(flat: readonly number[]): readonly TokenRange[] {
  return Array.from({ length: flat.length / 2 }, (_, i) => [
    flat[2 * i] ?? 0,
    flat[2 * i + 1] ?? 0,
  ]);
}

function idsOf(shard: PartitionRing): readonly number[] {
  return shard.partitions.map(({ id }) => id);
}

describe('tokens', () => {
  test('of a partition are those of the reference', () => {
    for (const { id, tokens } of ring.partitions) {
      expect(hashOf(tokens)).toBe(vectors.partitions[String(id)]?.tokensSha256);
    }
  });

  test('ranges are those of the reference', () => {
    for (const [id, { count, first, sha256 }] of Object.entries(vectors.tokenRanges)) {
      const flat = ring.tokenRanges(Number(id)).flat();
      expect(flat).toHaveLength(count);
      expect(flat.slice(0, first.length)).toEqual(first);
      expect(hashOf(flat)).toBe(sha256);
    }
  });

  test.each(vectors.smallTokenRanges)(
    'ranges of a small ring: $ranges',
    ({ partitions, ranges }) => {
      const small = new PartitionRing(partitionRingOf({ partitions, owners: {} }));
      for (const [id, flat] of Object.entries(ranges)) {
        expect(small.tokenRanges(Number(id))).toEqual(pairs(flat));
      }
    },
  );

  test('ranges of an unknown partition are an error that names it', () => {
    expect(() => ring.tokenRanges(99)).toThrow(/partition 99 does not exist/);
  });

  test('ranges say of every key which active partition has it', () => {
    const random = seededRandom(3);
    for (let round = 0; round < 20; round++) {
      const small = new PartitionRing(
        PartitionRingDesc.of(
          Array.from({ length: 4 }, (_, id) =>
            partition(
              id,
              'Active',
              0,
              Array.from({ length: 3 }, () => 4 * random.int(25) + id),
            ),
          ),
        ),
      );
      const ranges = new Map(small.partitions.map(({ id }) => [id, small.tokenRanges(id)]));
      for (const key of [...Array(110).keys(), 4_294_967_295]) {
        const holders = [...ranges].filter(([, own]) => rangesInclude(own, key)).map(([id]) => id);
        expect(holders).toEqual([small.activePartitionForKey(key)]);
      }
    }
  });
});

describe('keys and owners', () => {
  test('200 keys go where the reference puts them', () => {
    expect(vectors.activeKeys.map((key) => ring.activePartitionForKey(key))).toEqual(
      vectors.activePartitionForKey,
    );
  });

  test('no key has a place while no partition is active', () => {
    const pending = new PartitionRing(PartitionRingDesc.of([partition(0, 'Pending', 1, [5])]));
    for (const one of [pending, new PartitionRing(PartitionRingDesc.empty)]) {
      expect(() => one.activePartitionForKey(1)).toThrow(
        expect.objectContaining({ code: 'ML_RING_NO_ACTIVE_PARTITION' }),
      );
    }
  });

  test('owners stand in byte order', () => {
    for (const [id, owners] of Object.entries(vectors.owners)) {
      expect(ring.ownersOf(Number(id))).toEqual(owners);
    }
    expect(ring.ownersOf(99)).toEqual([]);
  });

  test('tombstones are not part of the ring', () => {
    const desc = PartitionRingDesc.of(
      [partition(1, 'Deleted', 0, [1])],
      [owner('a', 1).with({ stateCode: 2 })],
    );
    expect(new PartitionRing(desc).partitions).toEqual([]);
    expect(new PartitionRing(desc).ownersOf(1)).toEqual([]);
  });
});

describe('a shuffle shard', () => {
  const cases = Object.entries(vectors.shuffleShard).flatMap(([identifier, shards]) =>
    Object.entries(shards).map(([options, expected]) => ({ identifier, options, expected })),
  );

  test.each(cases)('"$identifier" $options is that of the reference', (vector) => {
    const { identifier, options, expected } = vector;
    const [, size, lookback, now] = /size=(\d+),lookback=(\d+),now=(\d+)/.exec(options) ?? [];
    const shard = ring.shuffleShard(
      identifier,
      size === undefined
        ? { size: Number(options) }
        : {
            size: Number(size),
            lookbackMs: Number(lookback) * 1000,
            nowUnixMs: Number(now) * 1000,
          },
    );
    expect(idsOf(shard)).toEqual(expected);
    expect(shard.desc.owners.map(({ partitionId }) => partitionId)).toEqual(
      expect.arrayContaining([...expected]),
    );
  });

  test('with a look-back holds all that was in the plain shard at any time in it', () => {
    for (let seed = 0; seed < 30; seed++) {
      const random = seededRandom(seed);
      const lookbackS = 100;
      const partitions = new Map<number, PartitionDesc>();
      const history: { readonly unixS: number; readonly ids: readonly number[] }[] = [];
      for (let unixS = 1000; unixS < 1400; unixS += 1 + random.int(20)) {
        const id = random.int(8);
        const nowUnixMs = unixS * 1000;
        const before = partitions.get(id)?.state;
        const after =
          before === undefined ? 'Pending' : before === 'Active' ? 'Inactive' : 'Active';
        partitions.set(id, partition(id, after, unixS, tokensOf(id)));
        const now = new PartitionRing(PartitionRingDesc.of(partitions.values()));
        history.push({ unixS, ids: idsOf(now.shuffleShard('tenant', { size: 3 })) });
        const shard = now.shuffleShard('tenant', {
          size: 3,
          lookbackMs: lookbackS * 1000,
          nowUnixMs,
        });
        // A shard holds from its version on until the next one.
        const versions = history.filter(
          (_, i) => (history[i + 1]?.unixS ?? Number.POSITIVE_INFINITY) >= unixS - lookbackS,
        );
        const held = new Set(idsOf(shard));
        for (const { ids } of versions) expect(ids.filter((one) => !held.has(one))).toEqual([]);
      }
    }
  });
});
