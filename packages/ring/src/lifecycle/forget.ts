import type { KvClient } from '@ml/kv';
import { UnknownInstanceError } from '../lookup/errors.ts';
import { type RingDesc, withDropReason } from '../model/desc.ts';
import { nearestIds } from '../model/nearest.ts';

/**
 * Removes an instance from the ring for all members. If it is alive, it returns with its next heartbeat.
 * @throws {UnknownInstanceError} when the ring does not hold it.
 */
export async function forgetInstance(
  client: KvClient<RingDesc>,
  key: string,
  id: string,
): Promise<void> {
  await client.cas(key, (ring) => {
    if (ring?.has(id) !== true) {
      throw new UnknownInstanceError(id, ring === undefined ? [] : nearestIds(ring, id));
    }
    return withDropReason(ring.delete(id), 'forgotten');
  });
}
