import type { OwnerStep, OwnersOfMany, OwnersRequest, OwnersView } from '../contract/schema.ts';
import type { RingMoment } from '../watch/ring-watch.ts';
import { keyPlace } from './key-place.ts';

/** The answer of `/owners` for one key. */
export function ownersOf(ring: string, moment: RingMoment, token: number): OwnersView {
  const { inspection, unixMs } = moment;
  const { needed, healthy, steps } = inspection.walk(token, unixMs);
  let replica = 0;
  const walk = steps.map((step): OwnerStep => {
    const id = inspection.instances[step.position]?.id ?? '';
    if (step.skipped !== undefined) return { id, token: step.token, skipped: step.skipped };
    return { id, token: step.token, replica: ++replica, healthy: step.healthy };
  });
  return { ring, token, needed, healthy, walk };
}

/** The answer of `/owners` for many keys. @throws {ProblemError} */
export function ownersOfMany(
  ring: string,
  { inspection, unixMs }: RingMoment,
  { keys, ...format }: OwnersRequest,
): OwnersOfMany {
  const ids: string[] = [];
  /** Where each instance is in `ids`, by position in the ring; -1 if it is not there yet. */
  const places = new Int32Array(inspection.instances.length).fill(-1);
  const placeOf = (position: number): number => {
    if (places[position] === -1) {
      places[position] = ids.length;
      ids.push(inspection.instances[position]?.id ?? '');
    }
    return places[position] ?? 0;
  };
  const owners = keys.map((key) => {
    const { needed, positions } = inspection.writersOf(keyPlace(key, format), unixMs);
    return positions.length < needed ? [] : positions.map(placeOf);
  });
  return { ring, ids, owners };
}
