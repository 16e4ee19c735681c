import { TOKEN_SPACE } from '../model/tokens.ts';
import { replicasOf } from './lookup.ts';
import { EXTENDS, USABLE } from './operation-health.ts';
import type { RingView } from './view.ts';

/**
 * How many keys of a ring have enough healthy replicas, and how many depend on each instance. As fractions of the key
 * space, 0 to 1.
 */
export interface KeyHealth {
  /** Keys with fewer healthy replicas than they need. */
  readonly lost: number;
  /** Keys with enough healthy replicas, but fewer than the ring is configured for. */
  readonly atQuorum: number;
  readonly full: number;
  /** For each instance, by position: the fraction of keys that have a replica there. */
  readonly holds: Float64Array;
  /** For each instance, by position: the fraction of keys that would additionally be lost without that instance. */
  readonly lostWithout: Float64Array;
  /**
   * For each zone, in byte order: the fraction of keys that would additionally be lost if all instances of the zone
   * failed.
   */
  readonly lostWithoutZone: Float64Array;
}

/**
 * Computes the {@link KeyHealth} of a ring, by looking up the replicas of each range of keys between two tokens. That
 * takes about a millisecond for 300 instances with 128 tokens each.
 * @param flags which instances are usable, by position.
 */
export function keyHealthOf(view: RingView, flags: Uint8Array): KeyHealth {
  const { tokens, zones, zoneOf } = view.topology;
  const holds = new Float64Array(view.instances.length);
  const lostWithout = new Float64Array(view.instances.length);
  const lostWithoutZone = new Float64Array(zones.length);
  const healthyInZone = new Uint32Array(zones.length);
  let [lost, atQuorum, full] = [0, 0, 0];
  let previous = tokens.at(-1) ?? 0;
  const { replicas: usual, width: count } = view.replicaIndex;
  const isUsual = flags.every((flag) => (flag & EXTENDS) === 0);
  for (let range = 0; range < tokens.length; range++) {
    const token = tokens[range] ?? 0;
    const width = token - previous;
    const share = (width > 0 ? width : width + TOKEN_SPACE) / TOKEN_SPACE;
    // The index has the replicas of the ranges in this order, so a ring without extra replicas needs no lookup.
    const replicas = isUsual ? usual : replicasOf(view, flags, previous);
    const from = isUsual ? range * count : 0;
    const to = isUsual ? from + count : replicas.length;
    previous = token;
    let healthy = 0;
    for (let i = from; i < to; i++) {
      const position = replicas[i] ?? 0;
      add(holds, position, share);
      if (((flags[position] ?? 0) & USABLE) === 0) continue;
      healthy++;
      add(healthyInZone, zoneOf[position] ?? 0, 1);
    }
    const needed = neededOf(view, to - from);
    if (healthy < needed) lost += share;
    else if (healthy < view.options.replicationFactor) atQuorum += share;
    else full += share;
    for (let i = from; i < to; i++) {
      const position = replicas[i] ?? 0;
      if (((flags[position] ?? 0) & USABLE) === 0) continue;
      if (healthy === needed) add(lostWithout, position, share);
      const zone = zoneOf[position] ?? 0;
      if (healthy >= needed && healthy - (healthyInZone[zone] ?? 0) < needed) {
        add(lostWithoutZone, zone, share);
      }
      // Resets the zone's count, so that another replica in the same zone does not add this range again, and the next
      // range starts at 0.
      healthyInZone[zone] = 0;
    }
  }
  return { lost, atQuorum, full, holds, lostWithout, lostWithoutZone };
}

/**
 * How many of a key's replicas must be healthy. If one of them is in a state such as JOINING, a lookup takes an extra
 * replica. The quorum is then computed from that larger number.
 */
export function neededOf({ options, strategy }: RingView, replicas: number): number {
  return strategy.required(Math.max(options.replicationFactor, replicas));
}

function add(sums: Float64Array | Uint32Array, at: number, value: number): void {
  sums[at] = (sums[at] ?? 0) + value;
}
