import type { RingView } from '../lookup/view.ts';
import { ownersFrom } from '../lookup/walk.ts';
import type { InstanceDesc } from '../model/instance.ts';
import { shuffleShardRand } from './go-rand.ts';

/** Which part of a ring a tenant gets. */
export interface ShardRequest {
  /** The tenant, or whatever the shard is for. */
  readonly identifier: string;
  /** Instances wanted; 0 or less: all that take new data. */
  readonly size: number;
  /**
   * Adds the instances that were in the shard at any time since this Unix time in seconds. `undefined`: only the
   * current members.
   */
  readonly sinceUnixS: number | undefined;
}

/** The members of a shard. */
export interface Shard {
  /** The members' positions in the ring, ascending. */
  readonly positions: readonly number[];
  /** The members stay the same for every later {@link ShardRequest.sinceUnixS} up to this one. */
  readonly holdsUntilUnixS: number;
}

/**
 * Picks the members of a tenant's shard: the same number in each zone, by random numbers that depend on tenant and zone
 * only. So a shard keeps its members when the ring changes elsewhere. As `shuffleShard` in dskit.
 */
export function pickShard(view: RingView, request: ShardRequest): Shard {
  const { instances, options, topology } = view;
  const { identifier, size, sinceUnixS } = request;
  const all = [...instances.keys()];
  if (size > 0 && sinceUnixS !== undefined && areAllNew(instances, sinceUnixS)) {
    return shardOf(view, all, sinceUnixS);
  }
  const canJoin = (position: number): boolean => isCandidate(instances[position], sinceUnixS);
  if (size <= 0) return shardOf(view, all.filter(canJoin), sinceUnixS);
  // Without zone awareness the whole ring counts as one zone.
  const zoneAware = options.zoneAwarenessEnabled;
  const zones = zoneAware ? topology.zones : [''];
  const perZone = Math.ceil(size / zones.length);
  const picked = zones.flatMap((zone) => {
    const there = zoneAware ? all.filter((position) => instances[position]?.zone === zone) : all;
    const candidates = there.filter(canJoin);
    if (zoneAware && perZone >= there.length) return candidates;
    return pickFrom(view, candidates, { identifier, size: perZone, sinceUnixS }, zone);
  });
  return shardOf(view, picked, sinceUnixS);
}

/**
 * Starts at a random key for each member wanted and takes the next candidate along the ring. If that candidate is new
 * since `sinceUnixS`, the following candidate is taken as well, because it was the member before the new one came.
 */
function pickFrom(
  { instances, topology }: RingView,
  candidates: readonly number[],
  { identifier, size, sinceUnixS }: ShardRequest,
  zone: string,
): readonly number[] {
  const random = shuffleShardRand(identifier, zone);
  const left = new Set(
    candidates.filter((position) => instances[position]?.tokens.isEmpty === false),
  );
  const picked: number[] = [];
  for (let members = 0; members < size && left.size > 0; members++) {
    for (const position of ownersFrom(topology, random.uint32())) {
      if (!left.delete(position)) continue;
      picked.push(position);
      if (left.size === 0 || !isNew(instances[position], sinceUnixS)) break;
    }
  }
  return picked;
}

/** Whether the instance takes new data, or did so at some time since `sinceUnixS`. */
function isCandidate(instance: InstanceDesc | undefined, sinceUnixS: number | undefined): boolean {
  if (instance?.readOnly !== true) return true;
  const { readOnlyUpdatedUnixS } = instance;
  return (
    sinceUnixS !== undefined && (readOnlyUpdatedUnixS <= 0 || readOnlyUpdatedUnixS >= sinceUnixS)
  );
}

/**
 * Whether the instance has registered, or has changed its read-only state, since `sinceUnixS`. An instance that is
 * read-only now counts too.
 */
function isNew(instance: InstanceDesc | undefined, sinceUnixS: number | undefined): boolean {
  if (instance === undefined || sinceUnixS === undefined) return false;
  const { registeredUnixS, readOnly, readOnlyUpdatedUnixS } = instance;
  return readOnly || registeredUnixS >= sinceUnixS || readOnlyUpdatedUnixS >= sinceUnixS;
}

function areAllNew(instances: readonly InstanceDesc[], sinceUnixS: number): boolean {
  return instances.every(
    ({ registeredUnixS }) => registeredUnixS > 0 && registeredUnixS >= sinceUnixS,
  );
}

function shardOf(
  { instances }: RingView,
  picked: readonly number[],
  sinceUnixS: number = Number.POSITIVE_INFINITY,
): Shard {
  const positions = picked.toSorted((a, b) => a - b);
  const changes = positions
    .flatMap((position) => instances[position] ?? [])
    .flatMap(({ registeredUnixS, readOnlyUpdatedUnixS }) => [registeredUnixS, readOnlyUpdatedUnixS])
    .filter((unixS) => unixS >= sinceUnixS);
  return { positions, holdsUntilUnixS: Math.min(...changes) };
}
