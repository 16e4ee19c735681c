import { neededOf } from './key-health.ts';
import { replicasOf } from './lookup.ts';
import { EXTENDS, USABLE } from './operation-health.ts';
import type { RingView } from './view.ts';
import { walkRing } from './walk.ts';

/**
 * Which instances and zones can be restarted while every key that they serve keeps working. An element is 1 if the
 * restart is safe, else 0.
 */
export interface RestartSafety {
  /** By position. */
  readonly instances: Uint8Array;
  /** By zone, in byte order. */
  readonly zones: Uint8Array;
}

/**
 * Finds the instances and zones that can be taken down while each of their keys keeps enough healthy replicas. The
 * replicas of a key that has already lost its quorum are never safe: they hold its last copies.
 * @param extendsWhileLeaving whether a restart passes through a state, such as LEAVING, for which lookups take an extra
 * replica. The quorum is then computed from the larger number of replicas, and can rise.
 */
export function restartSafetyOf(
  view: RingView,
  flags: Uint8Array,
  extendsWhileLeaving: boolean,
): RestartSafety {
  const { tokens, zoneOf } = view.topology;
  const instances = new Uint8Array(flags.length).fill(1);
  const zones = new Uint8Array(view.topology.zones.length).fill(1);
  const healthyInZone = new Uint32Array(zones.length);
  for (const key of tokens) {
    const replicas = replicasOf(view, flags, key);
    const spare = spareOf(view, flags, replicas);
    for (let i = 0; i < replicas.length; i++) {
      const position = replicas[i] ?? 0;
      if (!isUsable(flags, position)) continue;
      const zone = zoneOf[position] ?? 0;
      const healthy = (healthyInZone[zone] ?? 0) + 1;
      healthyInZone[zone] = healthy;
      if (spare < 1) instances[position] = 0;
      if (spare < healthy) zones[zone] = 0;
    }
    healthyInZone.fill(0);
  }
  if (!extendsWhileLeaving) return { instances, zones };
  excludeByExtension(view, flags, instances);
  for (const [position, zone] of zoneOf.entries()) if (instances[position] === 0) zones[zone] = 0;
  return {
    instances,
    zones: zones.map((isSafe, zone) => Number(isSafe === 1 && canZoneLeave(view, flags, zone))),
  };
}

/**
 * Marks further instances as unsafe to restart. While an instance is LEAVING, lookups take an extra replica for its
 * keys. That can raise their quorum, from 2 of 3 to 3 of 4 for example, and the instance is unsafe if that quorum could
 * not be met. This can happen only if another of those replicas is unusable. So only the keys whose walk along the ring
 * reaches a token of an unusable instance are checked.
 */
function excludeByExtension(view: RingView, given: Uint8Array, isSafe: Uint8Array): void {
  const { tokens, owners } = view.topology;
  const flags = given.slice();
  const meetsUnusable = (key: number): boolean => {
    let meets = false;
    for (const position of Array.from(replicasOf(view, flags, key))) {
      const flag = flags[position] ?? 0;
      if ((flag & USABLE) === 0) continue;
      flags[position] = EXTENDS;
      const replicas = walkRing(view, flags, key, view.options.replicationFactor);
      if (spareOf(view, flags, replicas) < 0) isSafe[position] = 0;
      flags[position] = flag;
      meets ||= replicas.some((one) => !isUsable(flags, one));
    }
    return meets;
  };
  const isSeen = new Uint8Array(tokens.length);
  const before = (at: number): number => (at === 0 ? tokens.length : at) - 1;
  for (let token = 0; token < tokens.length; token++) {
    if (isUsable(flags, owners[token] ?? 0)) continue;
    for (let at = before(token); isSeen[at] === 0; at = before(at)) {
      isSeen[at] = 1;
      const key = tokens[at] ?? 0;
      const isServed = Array.from(replicasOf(view, flags, key)).some((one) => isUsable(flags, one));
      if (isServed && !meetsUnusable(key)) break;
    }
  }
}

function canZoneLeave(view: RingView, flags: Uint8Array, zone: number): boolean {
  const { tokens, zoneOf } = view.topology;
  const leaving = flags.map((flag, position) =>
    zoneOf[position] === zone && (flag & USABLE) !== 0 ? EXTENDS : flag,
  );
  return tokens.every((key) => spareOf(view, leaving, replicasOf(view, leaving, key)) >= 0);
}

/** Healthy replicas beyond those that the key needs; below 0 if the key has no quorum. */
function spareOf(view: RingView, flags: Uint8Array, replicas: ArrayLike<number>): number {
  let healthy = 0;
  for (let i = 0; i < replicas.length; i++) if (isUsable(flags, replicas[i] ?? 0)) healthy++;
  return healthy - neededOf(view, replicas.length);
}

function isUsable(flags: Uint8Array, position: number): boolean {
  return ((flags[position] ?? 0) & USABLE) !== 0;
}
