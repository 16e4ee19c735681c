import type { SectionOf } from '@ml/config';
import type { LegacyMemberlist } from '@ml/gossip';
import { checkOptions, type OptionNames, withoutUndefined } from '@ml/runtime';
import * as flags from '../config.ts';
import type * as current from '../gossip/memberlist-kv.ts';
import type * as settings from '../gossip/options.ts';

/** @deprecated Use `MemberlistKvConfig` of `@ml/kv/config`. */
export interface MemberlistKvConfig
  extends Omit<
    flags.MemberlistKvConfig,
    'advertiseAddress' | 'label' | 'labelVerificationDisabled'
  > {
  readonly advertiseAddr: string;
  readonly clusterLabel: string;
  readonly clusterLabelVerificationDisabled: boolean;
}

const OLD_NAMES: Readonly<Record<string, keyof MemberlistKvConfig>> = {
  advertiseAddress: 'advertiseAddr',
  label: 'clusterLabel',
  labelVerificationDisabled: 'clusterLabelVerificationDisabled',
};

/** @deprecated Use `memberlistKvSection` of `@ml/kv/config`. */
export const memberlistKvConfig = Object.fromEntries(
  Object.entries(flags.memberlistKvSection).map(([name, option]) => [
    OLD_NAMES[name] ?? name,
    option,
  ]),
) as SectionOf<MemberlistKvConfig>;

/** @deprecated Use the option `maxKeys`, and the defaults of the others. */
export interface MemberlistKvLimits {
  readonly maxKeys: number;
  readonly maxQueuedMessages: number;
  readonly casAttempts: number;
  readonly casNoChangeWaitMs: number;
}

export interface DeprecatedOptions {
  /** @deprecated Spread the result of `memberlistKvOptions` of `@ml/kv/config`. */
  readonly config?: MemberlistKvConfig;
  /** @deprecated Use `rejoinMissingIntervalMs`. */
  readonly clusterRejoin?: { readonly intervalMs: number; readonly jitter?: number };
  /** @deprecated Use `maxKeys`. */
  readonly limits?: Partial<MemberlistKvLimits>;
}

export type AnyOptions = Omit<settings.MemberlistKvOptions, 'name'> &
  DeprecatedOptions & { readonly name?: string };
export type OldOptions = AnyOptions & { readonly config: MemberlistKvConfig };
export type OldKv = { readonly memberlist: LegacyMemberlist | undefined } & current.MemberlistKv;

const LIMITS: OptionNames<MemberlistKvLimits> = {
  maxKeys: true,
  maxQueuedMessages: true,
  casAttempts: true,
  casNoChangeWaitMs: true,
};

export function currentConfig(config: MemberlistKvConfig): flags.MemberlistKvConfig {
  return {
    advertiseAddress: config.advertiseAddr,
    label: config.clusterLabel,
    labelVerificationDisabled: config.clusterLabelVerificationDisabled,
    ...config,
  };
}

/** Translates {@link DeprecatedOptions} for the function `where`. */
export function currentOptions(where: string, options: AnyOptions): settings.MemberlistKvOptions {
  const { config, clusterRejoin, limits = {}, name = '', ...rest } = withoutUndefined(options);
  const { log } = options.runtime;
  checkOptions<object>(`${where}: config`, config, memberlistKvConfig, log);
  checkOptions(`${where}: limits`, limits, LIMITS, log);
  checkOptions(`${where}: clusterRejoin`, clusterRejoin, { intervalMs: true, jitter: true }, log);
  const base = config && flags.memberlistKvOptions(currentConfig(config), name);
  const gossip = { ...base?.gossip, ...withoutUndefined(options.gossip ?? {}) };
  // With `bindPort`, the memberlist of the store reports the old event types.
  const port = gossip.bindPort ?? (options.config && gossip.defaultPort);
  const tuning = { ...limits, cas: limits, rejoinJitter: clusterRejoin?.jitter };
  return {
    name,
    ...base,
    ...(config && { rejoinMissingIntervalMs: 0 }),
    ...tuning,
    ...(clusterRejoin && { rejoinMissingIntervalMs: clusterRejoin.intervalMs }),
    ...rest,
    gossip: { ...gossip, ...(port !== undefined && { bindPort: port, defaultPort: port }) },
  };
}
