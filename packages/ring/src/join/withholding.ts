import type { JoinState } from '@ml/kv';
import type { Clock } from '@ml/runtime';
import { Write } from '../lookup/operation.ts';
import { isOlder } from '../model/instance.ts';
import type { ReadRing } from '../reader/read-ring.ts';

/** Long enough for the others to find that they are unreachable too, and for their last heartbeats to expire. */
const OLDEST_DELAY_MS = 20_000;

/**
 * Why a member's ring is not ready, as far as joining goes. Seeds that are down or absent hold up no ring: unlike a cluster, it
 * starts alone at once, and merges later. R-91
 */
export function joinObstacle(state: JoinState | undefined): string | undefined {
  if (state?.type !== 'unknown') return undefined;
  return ['unreachable', 'busySeed', 'dnsFailure'].includes(state.cause) ? state.reason : undefined;
}

export interface WithholdingOptions {
  readonly id: string;
  readonly ring: ReadRing;
  readonly clock: Clock;
  /** How many healthy instances a lookup needs. */
  readonly required: number;
  readonly hasObstacle: () => boolean;
  /** Whether a seed refuses the member. That seed's cluster has the keys, although this ring shows none of its instances. */
  readonly isRefused?: () => boolean;
  readonly isWarmingUp: () => boolean;
}

/**
 * Decides whether an instance stays out of its ring, so that it has no keys: while it warms up or is refused, and while it has not joined
 * or cannot be reached, if others can take the keys.
 */
export function withholding(options: WithholdingOptions): (isInRing: boolean) => boolean {
  const { id, ring, clock, required, hasObstacle, isRefused, isWarmingUp } = options;
  /** Since when the instance has had an obstacle while others could take its keys. */
  let since: number | undefined;
  return (isInRing) => {
    if (isWarmingUp() || isRefused?.()) return true;
    const healthy =
      hasObstacle() && ring.instances.length > 0 ? ring.getAllHealthy(Write).instances : [];
    const others = healthy.filter((one) => one.id !== id && !one.readOnly && !one.tokens.isEmpty);
    since = others.length < required ? undefined : (since ?? clock.now());
    if (since === undefined) return false;
    const own = isInRing ? ring.instance(id) : undefined;
    // A false alarm can hit all instances at once. If each relied on the others, the ring would be empty.
    const isOldest =
      own !== undefined && others.filter((other) => isOlder(other, own)).length < required;
    return !isOldest || clock.now() - since >= OLDEST_DELAY_MS;
  };
}
