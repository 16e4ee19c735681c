import { ConfigError } from '@ml/config';
import { idleClassicFlags, withRingDefaults } from './flags/ring.ts';
import type { ServerConfig } from './server-config.ts';

/** An observer that returns before it has declared its old members dead can merge two installations that swapped addresses. */
const OBSERVER_REJOIN_MS = 60_000;

/** Fills in the defaults that depend on other options. `isSet` tells whether a flag or the file sets an option. */
export function withDefaults(config: ServerConfig, isSet: (flag: string) => boolean): ServerConfig {
  const ring = withRingDefaults(config.ring, isSet);
  const rejoinsSlowly = ring.mode === 'observer' && !isSet('cluster.rejoin-interval');
  const slow = rejoinsSlowly && { rejoinIntervalMs: OBSERVER_REJOIN_MS };
  // An empty algorithm lets gossip choose by the receiver.
  const chosen = !isSet('memberlist.compression-algorithm') && {
    compressionAlgorithm: '' as const,
  };
  const memberlist = { ...config.memberlist, ...chosen };
  return { ...config, ring, memberlist, cluster: { ...config.cluster, ...slow } };
}

/**
 * As {@link withDefaults}, and checks what depends on those defaults.
 * @param explicit the options that a flag or the file sets
 * @param flags those on the command line. A printed file lists every option, so a default in a file asks for nothing.
 * @throws {ConfigError}
 */
export function withDependentDefaults(
  given: ServerConfig,
  explicit: readonly string[],
  flags: readonly string[],
): ServerConfig {
  const config = withDefaults(given, (flag) => explicit.includes(flag));
  const { ring } = config;
  const faults = idleClassicFlags(ring, (flag) => flags.includes(flag)).map((flag) => ({
    flag,
    message: `-${flag} has no effect with the basic lifecycler: remove it, or set -ring.lifecycler=classic`,
  }));
  const { heartbeatPeriodMs: periodMs, heartbeatTimeoutMs: timeoutMs } = ring;
  if (ring.mode === 'member' && timeoutMs > 0 && periodMs >= timeoutMs) {
    faults.push({
      flag: 'ring.heartbeat-timeout',
      message: `-ring.heartbeat-timeout (ring.heartbeat_timeout) must be longer than -ring.heartbeat-period, which is ${periodMs / 1000}s: all instances would be unhealthy`,
    });
  }
  if (faults.length > 0) throw new ConfigError(faults.map((one) => ({ source: 'check', ...one })));
  return config;
}
