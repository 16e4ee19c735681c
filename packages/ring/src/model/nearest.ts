import { nearest } from '@ml/runtime/internal';
import type { RingDesc } from './desc.ts';

/**
 * The search for similar ids delays the error that reports an unknown id. So at most `MAX_CANDIDATES` ids are compared,
 * and no id that is longer than `MAX_LENGTH`.
 */
const MAX_CANDIDATES = 2000;
const MAX_LENGTH = 64;

/** Up to three ids in the ring that are similar to `id`, the closest first. For messages about an unknown id. */
export function nearestIds(ring: RingDesc, id: string): readonly string[] {
  if (id.length > MAX_LENGTH) return [];
  const ids = ring.instances.slice(0, MAX_CANDIDATES).map((instance) => instance.id);
  return nearest(
    id,
    ids.filter(({ length }) => length <= MAX_LENGTH),
  );
}
