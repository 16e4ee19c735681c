import { checkOptions, type OptionRule, optionRules } from '@ml/runtime/internal';
import { GIVEN } from './option-rules.ts';

/** The option names of everything that follows or writes a key of the store. */
export const KEY_OPTIONS = {
  name: true,
  key: true,
  client: true,
  runtime: true,
  metrics: true,
  signal: true,
} as const;

/** The options that lifecyclers take in addition to {@link KEY_OPTIONS}. */
export const INSTANCE_OPTIONS: Readonly<
  Record<
    'identity' | 'config' | 'tokenGenerator' | 'tokensStore' | 'flush' | 'flushTimeoutMs',
    OptionRule | true
  >
> = {
  identity: true,
  config: true,
  tokenGenerator: optionRules.withMethod('generate', 'a TokenGenerator'),
  tokensStore: optionRules.withMethod('load', 'a TokensStore'),
  flush: optionRules.function,
  flushTimeoutMs: true,
};

const DURATION = optionRules.atLeast(0, 'a number of milliseconds');

/**
 * The settings of a ring and its lifecycler. Those with `true` instead of a rule are validated later, by the ring or
 * the lifecycler.
 */
const SETTINGS = {
  replicationFactor: true,
  zoneAwarenessEnabled: optionRules.boolean,
  excludedZones: [Array.isArray, 'an array'],
  heartbeatTimeoutMs: true,
  maxHeartbeatAheadMs: true,
  maxHeartbeatBehindMs: true,
  numTokens: true,
  heartbeatPeriodMs: true,
  joinAfterMs: DURATION,
  observePeriodMs: DURATION,
  minReadyDurationMs: DURATION,
  finalSleepMs: DURATION,
  unregisterOnShutdown: optionRules.boolean,
  readinessCheckRingHealth: optionRules.boolean,
};

/**
 * Refuses unknown keys and wrong values in `config`. A ring and its lifecycler may share one `config` object, so the
 * keys of both are known.
 */
export function checkSettings(where: string, config: object): void {
  checkOptions(`${where}, config`, config, SETTINGS, GIVEN);
}
