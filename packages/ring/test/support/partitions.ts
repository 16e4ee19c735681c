import * as fc from 'fast-check';
import { spreadTokens } from '../../src/lifecycle/spread-tokens.ts';
import { Tokens } from '../../src/model/index.ts';
import { PartitionRingDesc } from '../../src/partition/desc.ts';
import {
  OWNER_STATES,
  OwnerDesc,
  PARTITION_STATES,
  PartitionDesc,
} from '../../src/partition/partition.ts';
import type { VectorPartitionRing } from './request-vectors.ts';

/** The number of a state that a vector calls `PartitionActive` or `OwnerActive`. */
function codeOf(states: readonly string[], name: string): number {
  const code = states.indexOf(name.replace(/^(Partition|Owner)/, ''));
  if (code < 0) throw new TypeError(`no state ${name}`);
  return code;
}

/** A partition in a state. */
export function partition(
  id: number,
  state: string,
  stateUnixS = 0,
  tokens: readonly number[] = [],
): PartitionDesc {
  const stateCode = codeOf(PARTITION_STATES, state);
  return new PartitionDesc({ id, stateCode, stateUnixS, tokens: Tokens.of(tokens) });
}

/** An owner, which is active. */
export function owner(id: string, partitionId: number, updatedUnixS = 0): OwnerDesc {
  return new OwnerDesc({ id, partitionId, updatedUnixS });
}

/** The tokens that members give a partition. R-70 */
export function tokensOf(id: number): readonly number[] {
  return Array.from(spreadTokens(0, id));
}

/** A vector's partition ring as ours. */
export function partitionRingOf(value: VectorPartitionRing): PartitionRingDesc {
  return PartitionRingDesc.of(
    Object.entries(value.partitions).map(([key, fields]) =>
      partition(Number(key), fields.state, fields.stateTimestamp, fields.tokens ?? []).with({
        encodedId: fields.id,
      }),
    ),
    Object.entries(value.owners).map(([id, fields]) =>
      owner(id, fields.ownedPartition, fields.updatedTimestamp).with({
        stateCode: codeOf(OWNER_STATES, fields.state),
      }),
    ),
  );
}

/** A partition ring in plain fields, everything written out. */
export function plainPartitionRing(ring: PartitionRingDesc): object {
  return {
    partitions: ring.partitions.map((partition) => ({
      ...partition,
      tokens: Array.from(partition.tokens),
      unknownFields: Array.from(partition.unknownFields),
    })),
    owners: ring.owners.map((owner) => ({
      ...owner,
      unknownFields: Array.from(owner.unknownFields),
    })),
  };
}

/** Small rings in which everything meets. No two writers change one entry in the same second. */
export function smallPartitionRings(): fc.Arbitrary<PartitionRingDesc> {
  const stamp = fc.integer({ min: 1, max: 4 });
  const states = ['Pending', 'Active', 'Inactive'] as const;
  const partitions = fc
    .record({
      id: fc.integer({ min: 0, max: 3 }),
      stateUnixS: stamp,
      isDeleted: fc.boolean(),
      lockedUnixS: fc.integer({ min: 0, max: 3 }),
    })
    .map(({ id, stateUnixS, isDeleted, lockedUnixS }) => {
      const state = isDeleted ? 'Deleted' : (states[(id + stateUnixS) % 3] ?? 'Active');
      const locked = lockedUnixS % 2 === 1;
      return partition(id, state, stateUnixS, [id, id + 10]).with({ locked, lockedUnixS });
    });
  const owners = fc
    .record({ id: fc.constantFrom('a', 'b'), updatedUnixS: stamp, isDeleted: fc.boolean() })
    .map(({ id, updatedUnixS, isDeleted }) =>
      owner(id, updatedUnixS, updatedUnixS).with(
        isDeleted ? { stateCode: codeOf(OWNER_STATES, 'Deleted') } : {},
      ),
    );
  return fc
    .tuple(fc.array(partitions, { maxLength: 4 }), fc.array(owners, { maxLength: 3 }))
    .map(([some, others]) => PartitionRingDesc.of(some, others));
}
