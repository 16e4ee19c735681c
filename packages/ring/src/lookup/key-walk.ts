import { firstAbove } from '../model/token-search.ts';
import { neededOf } from './key-health.ts';
import { replicasOf } from './lookup.ts';
import { EXTENDS, USABLE } from './operation-health.ts';
import type { RingView } from './view.ts';

/**
 * Why an instance is skipped in the walk to a key's replicas. `zone`: its zone has a replica already. `same`: it is a
 * replica already. `state`: it cannot serve the key in its state, so one more instance is taken.
 */
export type SkipReason = 'zone' | 'same' | 'state';

/** One token of the walk along the ring. */
export interface KeyStep {
  /** Position of the token's owner. */
  readonly position: number;
  readonly token: number;
  /** Undefined for a replica. */
  readonly skipped: SkipReason | undefined;
  readonly healthy: boolean;
}

/** The walk that finds a key's replicas. */
export interface KeyWalk {
  readonly needed: number;
  readonly healthy: number;
  /** In the order of the ring, up to the last replica. */
  readonly steps: readonly KeyStep[];
}

/** The most skipped instances that a walk lists. In a very uneven ring there can be thousands. */
const MAX_SKIPPED = 100;

/** The way along the ring from a key to its last replica, with the reason for each instance that is passed over. R-32 */
export function walkOf(view: RingView, flags: Uint8Array, key: number): KeyWalk {
  const { tokens, owners } = view.topology;
  const replicas = replicasOf(view, flags, key);
  const steps: KeyStep[] = [];
  let [found, healthy, skips] = [0, 0, 0];
  const start = firstAbove(tokens, key, 0, tokens.length);
  for (let i = 0; i < tokens.length && found < replicas.length; i++) {
    const at = (start + i) % tokens.length;
    const position = owners[at] ?? 0;
    const token = tokens[at] ?? 0;
    const flag = flags[position] ?? 0;
    const isHealthy = (flag & USABLE) !== 0;
    if (position === replicas[found]) {
      found++;
      if (isHealthy) healthy++;
      const skipped = !isHealthy && (flag & EXTENDS) !== 0 ? 'state' : undefined;
      steps.push({ position, token, skipped, healthy: isHealthy });
    } else if (skips < MAX_SKIPPED) {
      skips++;
      const skipped = includes(replicas, found, position) ? 'same' : 'zone';
      steps.push({ position, token, skipped, healthy: isHealthy });
    }
  }
  return { needed: neededOf(view, replicas.length), healthy, steps };
}

function includes(replicas: ArrayLike<number>, count: number, position: number): boolean {
  for (let i = 0; i < count; i++) if (replicas[i] === position) return true;
  return false;
}
