import { isRecord } from '@ml/runtime';
import type { IdDetector } from './id-detector.ts';
import { RingOptionsError, TooFewHealthyInstancesError } from './lookup/errors.ts';
import { Write } from './lookup/operation.ts';
import type { ReplicationStrategy } from './lookup/replication-strategy.ts';
import type { InstanceDesc } from './model/instance.ts';
import { hashKey } from './model/key.ts';
import { isUint32, TOKEN_SPACE } from './model/tokens.ts';
import type { ReadRing } from './read-ring.ts';

/**
 * What to find the owner of: any string, `{ id }` for a numeric id (the same as its decimal string), or a uint32 to use as
 * the position on the ring. A bare number is not hashed, so do not pass an id that way.
 */
export type RingKey = string | number | { readonly id: string | number | bigint };

/**
 * The first healthy replica of a position. If all its replicas are dead, the first healthy instance that follows them, unless
 * the strategy asks for a number of healthy replicas. Read-only instances own nothing.
 * @throws {EmptyRingError | TooFewHealthyInstancesError}
 */
export function ownerOf(
  ring: ReadRing,
  place: number,
  strategy: ReplicationStrategy,
): InstanceDesc {
  const first = (replicationFactor: number): InstanceDesc => {
    const { instances } = ring.get(place, Write, { replicationFactor });
    const owner = instances.find(({ readOnly }) => !readOnly);
    if (owner !== undefined) return owner;
    // A shard of size 0 is the ring without its read-only instances.
    const writable = ring.shuffleShard('', 0);
    if (writable !== ring && writable.tokensCount > 0) return ownerOf(writable, place, strategy);
    throw new TooFewHealthyInstancesError({
      required: 1,
      healthy: 0,
      unhealthy: instances,
      zoneAware: false,
    });
  };
  try {
    return first(ring.replicationFactor);
  } catch (error) {
    if (!(strategy.canExpand && error instanceof TooFewHealthyInstancesError)) throw error;
    return first(ring.replicationFactor * ring.instances.length);
  }
}

/** Where a key is on the ring. @throws {RingOptionsError} */
export function placeOf(key: RingKey, ids: IdDetector): number {
  if (typeof key === 'string') return hashKey(key);
  if (isUint32(key)) {
    ids.add(key);
    return key;
  }
  const id: unknown = isRecord(key) ? key.id : undefined;
  if (typeof id === 'string' || typeof id === 'bigint' || Number.isFinite(id))
    return hashKey(`${id}`);
  throw new RingOptionsError(
    `a key must be a string or an integer from 0 to ${TOKEN_SPACE - 1}, not ${typeof key === 'number' ? key : typeof key}; pass an id as { id }, with a number, a bigint or a string`,
  );
}
