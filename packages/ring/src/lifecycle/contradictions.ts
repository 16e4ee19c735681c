import type { Logger } from '@ml/runtime';
import { effectivePeriodMs, HEARTBEAT_RESOLUTION_MS } from './period.ts';
import type { InstanceIdentity, LifecyclerConfig } from './types.ts';

/** A lifecycler's settings, plus two settings of the ring. Both kinds are often passed in the same object. */
interface Settings extends LifecyclerConfig {
  readonly zoneAwarenessEnabled: boolean;
  readonly excludedZones: readonly string[];
}

/**
 * Warns of settings of an instance that contradict each other. They are not refused, because dskit accepts them, and a
 * test scenario may use them on purpose.
 */
export function warnOfContradictions(instance: {
  readonly name: string;
  readonly config: Partial<Settings>;
  readonly identity: Pick<InstanceIdentity, 'zone'>;
  readonly runtime: { readonly log: Pick<Logger, 'warn'> };
}): void {
  const { name: ring, config, identity, runtime } = instance;
  const periodMs = effectivePeriodMs(config.heartbeatPeriodMs ?? 0);
  const timeoutMs = config.heartbeatTimeoutMs ?? 0;
  if (timeoutMs > 0 && (periodMs === 0 || periodMs + HEARTBEAT_RESOLUTION_MS > timeoutMs)) {
    runtime.log.warn(
      { ring, periodMs, timeoutMs },
      'this instance will look unhealthy while it runs: set the heartbeat timeout to several heartbeat periods, or to 0 without heartbeats',
    );
  }
  const { zone } = identity;
  // Not in a ring whose instances keep data. Its reads allow for instances without a zone, and a new zone would move copies.
  if (config.zoneAwarenessEnabled === true && !zone && config.unregisterOnShutdown !== false) {
    runtime.log.warn(
      { ring },
      'zone awareness is on, but this instance has no zone: give it one, or replicas may share a zone',
    );
  }
  if (config.excludedZones?.includes(zone)) {
    runtime.log.warn(
      { ring, zone },
      'the zone of this instance is excluded, so it owns no keys: change its zone or the excluded zones',
    );
  }
}
