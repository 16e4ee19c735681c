import { checkOptions, type Logger } from '@ml/runtime';

/** The option names of everything that follows or writes a key of the store. */
export const KEY_OPTIONS = {
  name: true,
  key: true,
  client: true,
  runtime: true,
  metrics: true,
  signal: true,
} as const;

/** The further option names of lifecyclers. */
export const INSTANCE_OPTIONS = {
  identity: true,
  config: true,
  tokenGenerator: true,
  tokensStore: true,
  flush: true,
  flushTimeoutMs: true,
} as const;

const SETTINGS = {
  replicationFactor: true,
  zoneAwarenessEnabled: true,
  excludedZones: true,
  heartbeatTimeoutMs: true,
  maxHeartbeatAheadMs: true,
  maxHeartbeatBehindMs: true,
  numTokens: true,
  heartbeatPeriodMs: true,
  joinAfterMs: true,
  observePeriodMs: true,
  minReadyDurationMs: true,
  finalSleepMs: true,
  unregisterOnShutdown: true,
  readinessCheckRingHealth: true,
};

/** Whether `settings` is the whole `ring` block of a configuration, whose keys were checked when it was loaded. */
export function isRingBlock(settings: object): boolean {
  return 'prefix' in settings && 'instanceInterfaceNames' in settings;
}

/** Warns about unknown keys in `config`. A ring and its lifecycler may share one, so the keys of both are known. */
export function warnUnknownSettings(where: string, config: object, log: Logger): void {
  if (!isRingBlock(config)) checkOptions(`${where}, config`, config, SETTINGS, log);
}
