import { RingOptionsError, TooFewHealthyInstancesError } from './lookup/errors.ts';
import { Write } from './lookup/operation.ts';
import type { ReplicationStrategy } from './lookup/replication-strategy.ts';
import type { InstanceDesc } from './model/instance.ts';
import { hashKey } from './model/key.ts';
import { TOKEN_SPACE } from './model/tokens.ts';
import type { ReadRing } from './read-ring.ts';

/**
 * The first healthy replica of a key. If all its replicas are dead, the first healthy instance that follows them, unless
 * the strategy asks for a number of healthy replicas.
 * @throws {RingOptionsError | EmptyRingError | TooFewHealthyInstancesError}
 */
export function ownerOf(
  ring: ReadRing,
  key: string | number,
  { canExpand }: ReplicationStrategy,
): InstanceDesc {
  const place = placeOf(key);
  const first = (replicationFactor: number): InstanceDesc => {
    const [owner] = ring.get(place, Write, { replicationFactor }).instances;
    if (owner !== undefined) return owner;
    throw new TooFewHealthyInstancesError({
      required: 1,
      healthy: 0,
      unhealthy: [],
      zoneAware: false,
    });
  };
  try {
    return first(ring.replicationFactor);
  } catch (error) {
    if (!(canExpand && error instanceof TooFewHealthyInstancesError)) throw error;
    return first(ring.replicationFactor * ring.instances.length);
  }
}

/** Where a key is on the ring. @throws {RingOptionsError} */
export function placeOf(key: unknown): number {
  if (typeof key === 'string') return hashKey(key);
  if (typeof key === 'number' && Number.isInteger(key) && key >= 0 && key < TOKEN_SPACE) return key;
  throw new RingOptionsError(
    `a key must be a string or an integer from 0 to ${TOKEN_SPACE - 1}, not ${typeof key === 'number' ? key : typeof key}`,
  );
}
