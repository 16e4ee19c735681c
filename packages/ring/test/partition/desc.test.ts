import { mergeLaws } from '@ml/kv/laws';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { RingDesc } from '../../src/model/index.ts';
import { PartitionRingDesc } from '../../src/partition/desc.ts';
import {
  owner,
  partition,
  partitionRingOf,
  plainPartitionRing,
  smallPartitionRings,
} from '../support/partitions.ts';
import { requestVectors } from '../support/request-vectors.ts';

const show = (ring: PartitionRingDesc): string => JSON.stringify(plainPartitionRing(ring));
const gossip = { localCas: false, nowUnixMs: 100_000 } as const;

describe('merging', () => {
  test.each(requestVectors.partitionMerge)('$name: as the reference', (vector) => {
    const before = partitionRingOf(vector.before);
    const { value, change } = before.merge(partitionRingOf(vector.incoming), {
      localCas: vector.localCAS,
      nowUnixMs: vector.now * 1000,
    });
    expect(show(value)).toBe(show(partitionRingOf(vector.after)));
    const changed = vector.change ?? undefined;
    expect(change && show(change)).toBe(changed && show(partitionRingOf(changed)));
  });

  for (const law of mergeLaws<PartitionRingDesc>({ show, nowUnixMs: 3000 })) {
    test(`law: ${law.name}`, async () => {
      await fc.assert(fc.property(smallPartitionRings(), smallPartitionRings(), law.check));
    });
  }

  test('is associative', async () => {
    const rings = smallPartitionRings();
    await fc.assert(
      fc.property(rings, rings, rings, (a, b, c) => {
        const left = a.merge(b, gossip).value.merge(c, gossip).value;
        const right = a.merge(b.merge(c, gossip).value, gossip).value;
        expect(show(left)).toBe(show(right));
      }),
    );
  });

  test('takes the lock on a partition by its own stamp', () => {
    const own = partition(1, 'Active', 20);
    const offered = partition(1, 'Pending', 10).with({ locked: true, lockedUnixS: 5 });
    const { value } = PartitionRingDesc.of([own]).merge(PartitionRingDesc.of([offered]), gossip);
    expect(value.partition(1)).toMatchObject({ state: 'Active', stateUnixS: 20, locked: true });
  });

  test('dates a local removal no earlier than the entry, so that peers accept it', () => {
    const ring = PartitionRingDesc.of([partition(1, 'Active', 500)], [owner('a', 1, 600)]);
    const local = { localCas: true, nowUnixMs: 100_000 };
    const { change } = ring.merge(PartitionRingDesc.empty, local);
    expect(change?.partition(1)).toMatchObject({ state: 'Deleted', stateUnixS: 500 });
    expect(change?.owner('a')).toMatchObject({ state: 'Deleted', updatedUnixS: 600 });
    const peer = ring.merge(change ?? ring, gossip).value;
    expect(peer.partition(1)?.state).toBe('Deleted');
  });

  test('with a ring of another type is a programming error', () => {
    const other: unknown = RingDesc.empty;
    expect(() =>
      Reflect.apply(PartitionRingDesc.empty.merge, PartitionRingDesc.empty, [other, gossip]),
    ).toThrow(TypeError);
  });
});

describe('content and tombstones', () => {
  const ring = PartitionRingDesc.of(
    [partition(3, 'Active', 1), partition(4, 'Deleted', 100)],
    [owner('i-0', 3, 200).with({ stateCode: 2 })],
  );

  test('the content names partitions in decimal and owners', () => {
    expect(ring.mergeContent()).toEqual(['3', '4', 'i-0']);
  });

  test.each([
    [100_000, 2, 0],
    [100_500, 1, 1],
    [undefined, 0, 2],
  ])('a limit of %s leaves %i tombstones', (limit, total, removed) => {
    const left = ring.removeTombstones(limit);
    expect(left).toMatchObject({ total, removed });
    expect(left.value.mergeContent()).toHaveLength(3 - removed);
  });

  test('nothing to remove leaves the very same value', () => {
    expect(ring.removeTombstones(0).value).toBe(ring);
  });
});
