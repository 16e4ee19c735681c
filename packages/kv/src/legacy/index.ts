import type { GossipConfig } from '@ml/gossip';
import { MlError } from '@ml/runtime';
import * as pairs from '../codecs/key-value-pair.ts';
import * as flags from '../config.ts';
import type * as current from '../gossip/memberlist-kv.ts';
import { currentConfig, type MemberlistKvConfig } from './options.ts';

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
export { type MemberlistKvConfig, type MemberlistKvLimits, memberlistKvConfig } from './options.ts';

/** @deprecated Use `MemberlistKv`. */
export type PreparedMemberlistKv = current.MemberlistKv;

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

/**
 * A message is malformed.
 * @deprecated Use `WireError` of `@ml/wire`.
 */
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
