import type { SectionOf } from '@ml/config';
import type { GossipConfig, LegacyMemberlist } from '@ml/gossip';
import { MlError, type OptionNames, warnUnknownOptions, withoutUndefined } from '@ml/runtime';
import * as pairs from '../codecs/key-value-pair.ts';
import * as flags from '../config.ts';
import * as current from '../gossip/memberlist-kv.ts';
import * as settings from '../gossip/options.ts';

export {
  type MeteredKvOptions,
  /** @deprecated Import it from `@ml/kv/clients`. */
  meteredKv,
} from '../client/metered.ts';
export {
  type MultiKv,
  type MultiKvOptions,
  type MultiKvStore,
  /** @deprecated Import it from `@ml/kv/clients`. */
  multiKv,
} from '../client/multi.ts';
export {
  /** @deprecated Use `withKeyPrefix` of `@ml/kv/clients`. */
  withKeyPrefix as withPrefix,
} from '../client/prefix.ts';
export {
  /** @deprecated Import it from `@ml/kv/wire`. */
  encodeKeyValuePair,
  type KeyValuePair,
} from '../codecs/key-value-pair.ts';
export {
  /** @deprecated Leave out `maxValueBytes`. */
  DEFAULT_MAX_VALUE_BYTES,
} from '../codecs/protobuf.ts';
export {
  /** @deprecated Use `@ml/kv/pyroscope`. */
  UsageStatsSeed,
  /** @deprecated Use `@ml/kv/pyroscope`. */
  usageStatsCodec,
} from '../codecs/usage-stats.ts';
export {
  type InstanceVersion,
  /** @deprecated Use `@ml/kv/pyroscope`. */
  Versions,
  /** @deprecated Use `@ml/kv/pyroscope`. */
  versionsCodec,
} from '../codecs/versions.ts';

/** @deprecated Use `MemberlistKv`. */
export type PreparedMemberlistKv = current.MemberlistKv;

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

/** The dependencies of a gossiped store, and the settings that differ from their defaults. */
export interface MemberlistKvOptions extends settings.MemberlistKvOptions {
  /** @deprecated Spread the result of `memberlistKvOptions` of `@ml/kv/config`. */
  readonly config?: MemberlistKvConfig;
  /** @deprecated Use `rejoinMissingIntervalMs`. */
  readonly clusterRejoin?: { readonly intervalMs: number; readonly jitter?: number };
  /** @deprecated Use `maxKeys`. */
  readonly limits?: Partial<MemberlistKvLimits>;
}

type AnyOptions = Omit<MemberlistKvOptions, 'name'> & { readonly name?: string };
type OldOptions = AnyOptions & { readonly config: MemberlistKvConfig };
type OldKv = { readonly memberlist: LegacyMemberlist | undefined } & current.MemberlistKv;

const OPTIONS: OptionNames<MemberlistKvOptions> = {
  ...settings.memberlistKvDefaults,
  name: true,
  codecs: true,
  runtime: true,
  transport: true,
  keyring: true,
  dns: true,
  resolveHost: true,
  onEvent: true,
  meta: true,
  ping: true,
  alive: true,
  startAfterFirstAnswer: true,
  metrics: true,
  gossip: true,
  pool: true,
  config: true,
  clusterRejoin: true,
  limits: true,
};
const LIMITS: OptionNames<MemberlistKvLimits> = {
  maxKeys: true,
  maxQueuedMessages: true,
  casAttempts: true,
  casNoChangeWaitMs: true,
};

/** @deprecated Pass the settings as options of their own, without `config`. */
export function createMemberlistKv(options: OldOptions): Promise<OldKv>;
/**
 * Starts a gossiped store, and contacts a few members. Joining continues in the background.
 * @throws {KvOptionsError | FastJoinError | GossipConfigError}
 */
export function createMemberlistKv(options: MemberlistKvOptions): Promise<current.MemberlistKv>;
export async function createMemberlistKv(options: AnyOptions): Promise<current.MemberlistKv> {
  return await current.createMemberlistKv(currentOptions('createMemberlistKv', options));
}

/** @deprecated Pass the settings as options of their own, without `config`. */
export function prepareMemberlistKv(options: OldOptions): OldKv;
/** A store that sends nothing until `start`. Its clients wait for that. */
export function prepareMemberlistKv(options: MemberlistKvOptions): current.MemberlistKv;
export function prepareMemberlistKv(options: AnyOptions): current.MemberlistKv {
  return current.prepareMemberlistKv(currentOptions('prepareMemberlistKv', options));
}

/** @deprecated Use `gossipConfigOf` of `@ml/kv/config`. */
export function gossipConfigOf(
  config: MemberlistKvConfig,
): GossipConfig &
  Required<Pick<GossipConfig, 'bindPort' | 'retransmitMult' | 'skipInboundLabelCheck'>> {
  const gossip = flags.gossipConfigOf(currentConfig(config));
  return {
    ...gossip,
    bindPort: gossip.defaultPort,
    retransmitMult: gossip.retransmitFactor,
    skipInboundLabelCheck: gossip.skipLabelCheck,
  };
}

/** @deprecated Use `WireError` of `@ml/wire`. */
export class WireError extends MlError<'ML_KV_WIRE'> {
  constructor(problem: string, options?: ErrorOptions) {
    super('ML_KV_WIRE', problem, options);
  }
}

/** @deprecated Use `decodeKeyValuePair` of `@ml/kv/wire`. */
export function decodeKeyValuePair(bytes: Uint8Array): pairs.KeyValuePair {
  try {
    return pairs.decodeKeyValuePair(bytes);
  } catch (cause) {
    throw MlError.is(cause, 'ML_WIRE') ? new WireError(cause.message, { cause }) : cause;
  }
}

function currentConfig(config: MemberlistKvConfig): flags.MemberlistKvConfig {
  return {
    advertiseAddress: config.advertiseAddr,
    label: config.clusterLabel,
    labelVerificationDisabled: config.clusterLabelVerificationDisabled,
    ...config,
  };
}

function currentOptions(where: string, options: AnyOptions): settings.MemberlistKvOptions {
  const { config, clusterRejoin, limits = {}, name = '', ...rest } = withoutUndefined(options);
  const { log } = options.runtime;
  warnUnknownOptions(where, options, OPTIONS, log);
  warnUnknownOptions<object>(`${where}: config`, config, memberlistKvConfig, log);
  warnUnknownOptions(`${where}: limits`, limits, LIMITS, log);
  warnUnknownOptions(
    `${where}: clusterRejoin`,
    clusterRejoin,
    { intervalMs: true, jitter: true },
    log,
  );
  const base = config && flags.memberlistKvOptions(currentConfig(config), name);
  const gossip = { ...base?.gossip, ...withoutUndefined(options.gossip ?? {}) };
  // With `bindPort`, the memberlist of the store reports the old event types.
  const port = gossip.bindPort ?? (config && gossip.defaultPort);
  const tuning = { ...limits, cas: limits, rejoinJitter: clusterRejoin?.jitter };
  return {
    name,
    ...base,
    ...tuning,
    ...(clusterRejoin && { rejoinMissingIntervalMs: clusterRejoin.intervalMs }),
    ...rest,
    gossip: { ...gossip, ...(port !== undefined && { bindPort: port, defaultPort: port }) },
  };
}
