import { firstAbove } from '../model/token-search.ts';
import { EXTENDS } from './operation-health.ts';
import type { TokenOwners } from './topology.ts';
import type { RingView } from './view.ts';

/**
 * The owners of the tokens above `key`, by position, once around the ring. A key that equals a token belongs to the next
 * token. R-32
 */
export function* ownersFrom({ tokens, owners }: TokenOwners, key: number): Generator<number> {
  const start = firstAbove(tokens, key, 0, tokens.length);
  for (let i = start; i < owners.length; i++) yield owners[i] ?? 0;
  for (let i = 0; i < start; i++) yield owners[i] ?? 0;
}

/**
 * The replicas of a key, by position, healthy or not: the first instances whose tokens follow the key. In a zone-aware
 * ring each zone gives one replica, or more if more are wanted than configured. Instances without a zone have no such
 * limit. An instance with the flag `EXTENDS`, such as a JOINING one, is included but counts towards neither
 * `replicationFactor` nor its zone's limit, so one more instance is taken. R-32
 */
export function walkRing(
  view: RingView,
  flags: Uint8Array,
  key: number,
  replicationFactor: number,
): readonly number[] {
  const { options, topology } = view;
  const { zones, zoneOf } = topology;
  const perZone = Math.max(1, Math.floor(replicationFactor / options.replicationFactor));
  /** How many more replicas each zone gives. */
  const quota = zones.map((zone) =>
    options.zoneAwarenessEnabled && zone !== '' ? perZone : Number.POSITIVE_INFINITY,
  );
  /** How many more instances of each zone can be taken: none when its quota is used up. */
  const available = Array.from(topology.withTokensInZone);
  let wanted = replicationFactor;
  const taken: number[] = [];
  for (const owner of ownersFrom(topology, key)) {
    const zone = zoneOf[owner] ?? 0;
    if (available[zone] === 0 || taken.includes(owner)) continue;
    taken.push(owner);
    available[zone] = (available[zone] ?? 0) - 1;
    if ((flags[owner] ?? 0) & EXTENDS) {
      wanted++;
    } else {
      quota[zone] = (quota[zone] ?? 0) - 1;
      if (quota[zone] === 0) available[zone] = 0;
    }
    // Without the second check, the walk would go around the whole ring when there are too few instances or zones.
    if (taken.length >= wanted || available.every((count) => count === 0)) break;
  }
  return taken;
}
