import { isRecord } from '@ml/runtime/internal';
import type { StoreValue } from '../../src/contract/schema/store.ts';

/** By their numbers in dskit's protobuf messages. */
const INSTANCE_STATES = ['ACTIVE', 'LEAVING', 'PENDING', 'JOINING', 'LEFT'];
const PARTITION_STATES = ['Unknown', 'Pending', 'Active', 'Inactive', 'Deleted'];

/** A decoded value, with the states of a ring as names. The API has numbers, as Go writes them, and leaves out 0. */
export function withStateNames({ codec, value }: StoreValue): unknown {
  if (!isRecord(value)) return value;
  const { ingesters, partitions } = value;
  if (codec === 'ringDesc' && isRecord(ingesters)) {
    const named = Object.entries(ingesters).map(([id, one]) => [
      id,
      withName(one, INSTANCE_STATES),
    ]);
    return { ingesters: Object.fromEntries(named) };
  }
  return codec === 'partitionRingDesc' && Array.isArray(partitions)
    ? { partitions: partitions.map((one) => withName(one, PARTITION_STATES)) }
    : value;
}

function withName(entry: unknown, names: readonly string[]): unknown {
  if (!isRecord(entry)) return entry;
  const { state = 0, ...rest } = entry;
  return { state: names[Number(state)] ?? state, ...rest };
}
