import {
  EmptyRingError,
  hashKey,
  Operation,
  type Ring,
  TooFewHealthyInstancesError,
} from '@ml/ring';

/** Only an ACTIVE instance may lead. */
const Lead = Operation.of(['ACTIVE']);

/**
 * Who leads `key` now: the first of its healthy replicas on the ring. `undefined` while no majority of the replicas is
 * healthy, so that a few processes that are partitioned from the others do not choose a leader of their own.
 */
export function leaderOf(ring: Ring, key: string): string | undefined {
  try {
    return ring.get(hashKey(key), Lead).instances[0]?.id;
  } catch (error) {
    if (error instanceof EmptyRingError || error instanceof TooFewHealthyInstancesError)
      return undefined;
    throw error;
  }
}
