import type { InstanceDesc } from '../model/instance.ts';
import type { Freshness } from './freshness.ts';
import type { Operation } from './operation.ts';
import type { ReplicationSet } from './replication-set.ts';

/** A flag of an instance: the operation accepts its state, and its heartbeat is fresh. */
export const USABLE = 1;
/**
 * A flag of an instance: because of its state, such as JOINING, the operation takes one extra replica for each key that
 * this instance holds.
 */
export const EXTENDS = 2;

/** Which instances of a ring can serve an operation. Holds until the next heartbeat expires. */
export interface OperationHealth {
  readonly operation: Operation;
  /** {@link USABLE} and {@link EXTENDS} of each instance, by position. */
  readonly flags: Uint8Array;
  /** The first millisecond for which these flags are valid. */
  readonly fromUnixMs: number;
  /** The last millisecond for which these flags are valid. */
  readonly untilUnixMs: number;
  /** Answers for the whole ring, kept for the next call. R-39 */
  wholeRing: ReplicationSet | undefined;
  allHealthy: ReplicationSet | undefined;
}

/** Instances with what is known of their heartbeats. */
export interface Heartbeats {
  readonly instances: readonly InstanceDesc[];
  readonly freshness: Freshness;
}

export function healthOf(
  { instances, freshness }: Heartbeats,
  operation: Operation,
  nowUnixMs: number,
): OperationHealth {
  const flags = new Uint8Array(instances.length);
  let untilUnixMs = Number.POSITIVE_INFINITY;
  for (const [position, instance] of instances.entries()) {
    const freshUntilMs = freshness.untilUnixMs(instance);
    flags[position] = flagsOf(instance, operation, freshUntilMs >= nowUnixMs);
    if (freshUntilMs >= nowUnixMs) untilUnixMs = Math.min(untilUnixMs, freshUntilMs);
  }
  return {
    operation,
    flags,
    fromUnixMs: nowUnixMs,
    untilUnixMs,
    wholeRing: undefined,
    allHealthy: undefined,
  };
}

/**
 * Updates `health` for a new version of the ring in which only the entries at the positions `replaced` differ. Returns
 * `undefined` if the flags of any of them have changed, and the caller must then recompute everything. Most changes are
 * single heartbeats, which this shortcut handles in 4 µs instead of 19 in a ring of 1000 instances.
 */
export function healthAfter(
  health: OperationHealth,
  { instances, freshness }: Heartbeats,
  replaced: readonly number[],
): OperationHealth | undefined {
  let { untilUnixMs } = health;
  for (const position of replaced) {
    const instance = instances[position];
    if (instance === undefined) return undefined;
    const freshUntilMs = freshness.untilUnixMs(instance);
    const isFresh = freshUntilMs >= health.fromUnixMs;
    if (flagsOf(instance, health.operation, isFresh) !== health.flags[position]) return undefined;
    if (isFresh) untilUnixMs = Math.min(untilUnixMs, freshUntilMs);
  }
  // Lists the fields instead of spreading the object, which would make the whole update a quarter slower.
  const { operation, flags, fromUnixMs } = health;
  return { operation, flags, fromUnixMs, untilUnixMs, wholeRing: undefined, allHealthy: undefined };
}

function flagsOf({ stateCode }: InstanceDesc, operation: Operation, isFresh: boolean): number {
  const usable = isFresh && operation.accepts(stateCode) ? USABLE : 0;
  return usable | (operation.extends(stateCode) ? EXTENDS : 0);
}
