import { parseNetwork } from '@ml/transport';
import { MAX_ZONE_BYTES, type ZoneRouting } from '@ml/wire';
import { GossipConfigError } from './errors.ts';
import type { CompressionAlgorithm } from './wire/compress.ts';
import { DEFAULT_WIRE_LIMITS, type WireLimits } from './wire/limits.ts';

/** The parts of Lifeguard (arXiv 1707.00788). All are on by default, and can be switched off for experiments. */
export interface LifeguardConfig {
  /** Local health awareness: a member that gets few acks probes less often (§IV-A). */
  readonly awareness: boolean;
  /** A suspicion gets shorter when other members confirm it (§IV-B). */
  readonly dynamicSuspicion: boolean;
  /** The buddy system: a ping to a suspect tells it of the suspicion, so that it can refute it immediately (§IV-C). */
  readonly buddy: boolean;
  /** A member that relays an indirect ping sends a nack when it gets no ack (§IV-A). */
  readonly nacks: boolean;
}

/** Limits on the work and memory that peers can demand of this member. G-36, G-41, G-42 */
export interface GossipLimits {
  /** Known members, including those that are dead or have left. More are ignored. Default 16,384. */
  readonly maxMembers: number;
  /** Concurrent incoming push/pulls. More are closed without a response. Default 127, as in memberlist. */
  readonly maxPushPulls: number;
  /** Concurrent incoming streams. More are closed immediately. Default 512. */
  readonly maxStreams: number;
  /** Bytes of all incomplete incoming streams. @deprecated Use `maxBufferedBytes` of the transport. */
  readonly maxBufferedBytes?: number;
  /** Size of one message or full state after decompression. Larger ones are ignored. Default 40 MiB. */
  readonly maxDecompressedBytes: number;
  /**
   * The CPU budget for the messages of one IP, in percent of one core. While an IP is over it, only its probes and
   * membership updates are processed. Default 50. G-57
   */
  readonly cpuPercentPerAddress: number;
  /** How many refutations may be sent in a burst. After that, one per probe interval. Default 5. */
  readonly refutationBurst: number;
  /** Indirect pings per second that one member can request of this one, with bursts of twice as many. Default 10. */
  readonly indirectPingsPerS: number;
  /** Pings that may await an ack at the same time. Default 4096. */
  readonly maxPendingPings: number;
  /** Relay indirect pings only to known members. Default false, as in memberlist. */
  readonly relayToMembersOnly: boolean;
}

/** Settings of the gossip protocol. Start from one of {@link gossipPresets}. Times are in milliseconds. */
export interface GossipConfig {
  /** Port of members and join addresses that have none. Default 7946. */
  readonly defaultPort: number;
  /** Protocol version that this member speaks, 2 to 5. It understands 1 to 5. Default 2. */
  readonly protocolVersion: number;
  /**
   * The versions of the application's own protocol that this member understands, and the one it speaks. 0 to 255,
   * default 0.
   */
  readonly delegateVersions: {
    readonly min: number;
    readonly max: number;
    readonly current: number;
  };
  /**
   * Timeout for each step on a stream: dialling, and sending with the answer. As -memberlist.stream-timeout in
   * dskit.
   */
  readonly streamTimeoutMs: number;
  /** How many members are asked for an indirect ping when a direct one fails: the k of SWIM. */
  readonly indirectChecks: number;
  /** Each message is sent this many times ceil(log10(members + 1)). As -memberlist.retransmit-factor in dskit. */
  readonly retransmitFactor: number;
  /** The minimum suspicion timeout in probe intervals, multiplied by log10(members) if there are more than 10. */
  readonly suspicionMult: number;
  /** The maximum suspicion timeout, as a multiple of the minimum. */
  readonly suspicionMaxTimeoutMult: number;
  /**
   * Ignore dead members when deciding how many confirmations a suspicion can get. Default false, as in memberlist:
   * suspicions take long after a cluster has shrunk. G-48
   */
  readonly suspicionCountsOnlyAlive: boolean;
  /**
   * Time between push/pulls, which exchange the full state; 0: none. Longer with more than 32 members. As
   * -memberlist.pullpush-interval in dskit.
   */
  readonly pushPullIntervalMs: number;
  /** Number of peers in each push/pull round. Default 1. */
  readonly pushPullNodes: number;
  /** Time between probes; 0: none, and then dead members are never forgotten. */
  readonly probeIntervalMs: number;
  /**
   * Time between probes while nobody is suspect. Each member then probes only one other, its neighbour, and every
   * member is the neighbour of one. As soon as somebody is suspect, each member probes all others in turn, one per
   * `probeIntervalMs`. Membership updates go to the neighbour first, so that they miss nobody. Use the same value on all
   * members. 0: always probe all in turn, as in memberlist. Default 0.
   */
  readonly neighbourProbeIntervalMs: number;
  /** How long a probe waits for a direct ack. Also the timeout of an indirect ping that this member relays. */
  readonly probeTimeoutMs: number;
  /** Also ping over a stream if there is no direct ack. Pointless if the transport sends packets over TCP. */
  readonly streamPing: boolean;
  /** The maximum health score plus 1. With score s the probe interval is s + 1 times as long. At least 1. */
  readonly awarenessMaxMultiplier: number;
  /** Time between rounds of gossip; 0: none. As -memberlist.gossip-interval in dskit. */
  readonly gossipIntervalMs: number;
  /** Fanout: the number of members to gossip to in each round. As -memberlist.gossip-nodes in dskit. */
  readonly gossipNodes: number;
  /**
   * Send a new application broadcast immediately, and so that it reaches all members. False: in the next round and to
   * random members, as in memberlist. Default true. G-45, G-59
   */
  readonly newsAtOnce: boolean;
  /**
   * How long dead members still get messages, and are remembered. As -memberlist.gossip-to-dead-nodes-time in dskit.
   */
  readonly gossipToTheDeadMs: number;
  /**
   * Time after which a member at another address can take over the name of a dead one; 0: never.
   * As -memberlist.dead-node-reclaim-time in dskit.
   */
  readonly deadNodeReclaimMs: number;
  /**
   * Compress messages that become shorter by it. Compressed ones are always understood. As
   * -memberlist.compression-enabled in dskit.
   */
  readonly compression: boolean;
  /**
   * What this member compresses with; it decodes both. Use `snappy` only if all members decode it. Default `lzw`. As
   * -memberlist.compression-algorithm in dskit. G-61
   */
  readonly compressionAlgorithm?: CompressionAlgorithm;
  /**
   * Keeps gossip and push/pulls within this member's zone, except between bridges. Every zone needs an alive bridge, or
   * all members gossip across zones. The zone is put in front of the member's metadata, see `decodeZoneMeta`. Default:
   * off. As -memberlist.zone-aware-routing.* in dskit. G-60
   */
  readonly zoneRouting?: ZoneRouting | undefined;
  /**
   * Name of the cluster, at most 255 bytes. Messages with another label are ignored. Empty: no label.
   * As -memberlist.cluster-label in dskit.
   */
  readonly label: string;
  /** Accept messages with any label or none. As -memberlist.cluster-label-verification-disabled in dskit. */
  readonly skipLabelCheck: boolean;
  /** Networks that members must be in, such as `10.0.0.0/8`. Empty: all. */
  readonly cidrsAllowed: readonly string[];
  /** Start probes and gossip at a random time, so that members do not synchronise. Default true. G-32 */
  readonly stagger: boolean;
  /**
   * After this process was paused, how many milliseconds it declares nobody dead, so that it first reads the messages
   * that arrived meanwhile. 0: no grace period, as in memberlist. Default 0.
   */
  readonly pauseGraceMs: number;
  readonly lifeguard: LifeguardConfig;
  readonly limits: GossipLimits;
}

const lan: GossipConfig = {
  defaultPort: 7946,
  protocolVersion: 2,
  delegateVersions: { min: 0, max: 0, current: 0 },
  streamTimeoutMs: 10_000,
  indirectChecks: 3,
  retransmitFactor: 4,
  suspicionMult: 4,
  suspicionMaxTimeoutMult: 6,
  suspicionCountsOnlyAlive: false,
  pushPullIntervalMs: 30_000,
  pushPullNodes: 1,
  probeIntervalMs: 1000,
  neighbourProbeIntervalMs: 0,
  probeTimeoutMs: 500,
  streamPing: true,
  awarenessMaxMultiplier: 8,
  gossipIntervalMs: 200,
  gossipNodes: 3,
  newsAtOnce: true,
  gossipToTheDeadMs: 30_000,
  deadNodeReclaimMs: 0,
  compression: true,
  compressionAlgorithm: 'lzw',
  zoneRouting: undefined,
  label: '',
  skipLabelCheck: false,
  cidrsAllowed: [],
  stagger: true,
  pauseGraceMs: 0,
  lifeguard: { awareness: true, dynamicSuspicion: true, buddy: true, nacks: true },
  limits: {
    maxMembers: 16_384,
    maxPushPulls: 127,
    maxStreams: 512,
    maxDecompressedBytes: DEFAULT_WIRE_LIMITS.maxStreamBytes,
    cpuPercentPerAddress: 50,
    refutationBurst: 5,
    indirectPingsPerS: 10,
    maxPendingPings: 4096,
    relayToMembersOnly: false,
  },
};

/** The presets of memberlist, and `dskit`: the settings that dskit uses. G-12 */
export const gossipPresets: {
  readonly lan: GossipConfig;
  readonly wan: GossipConfig;
  readonly local: GossipConfig;
  readonly dskit: GossipConfig;
} = {
  lan,
  wan: {
    ...lan,
    streamTimeoutMs: 30_000,
    suspicionMult: 6,
    pushPullIntervalMs: 60_000,
    probeIntervalMs: 5000,
    probeTimeoutMs: 3000,
    gossipIntervalMs: 500,
    gossipNodes: 4,
    gossipToTheDeadMs: 60_000,
  },
  local: {
    ...lan,
    streamTimeoutMs: 1000,
    indirectChecks: 1,
    retransmitFactor: 2,
    suspicionMult: 3,
    pushPullIntervalMs: 15_000,
    probeTimeoutMs: 200,
    gossipIntervalMs: 100,
    gossipToTheDeadMs: 15_000,
  },
  dskit: {
    ...lan,
    streamTimeoutMs: 2000,
    probeIntervalMs: 5000,
    probeTimeoutMs: 2000,
    streamPing: false,
  },
};

const MAX_LABEL_BYTES = 255;
const DAY_MS = 86_400_000;

/** The smallest and the largest value of settings that are integers. */
const RANGES = [
  ['defaultPort', 1, 65_535],
  ['protocolVersion', 2, 5],
  ['streamTimeoutMs', 1, DAY_MS],
  ['indirectChecks', 0, 1000],
  ['retransmitFactor', 1, 1000],
  ['suspicionMult', 1, 1000],
  ['suspicionMaxTimeoutMult', 1, 1000],
  ['pushPullIntervalMs', 0, DAY_MS],
  ['pushPullNodes', 1, 1000],
  ['probeIntervalMs', 0, DAY_MS],
  ['neighbourProbeIntervalMs', 0, DAY_MS],
  ['probeTimeoutMs', 1, DAY_MS],
  ['awarenessMaxMultiplier', 1, 1000],
  ['gossipIntervalMs', 0, DAY_MS],
  ['gossipNodes', 0, 1000],
  ['gossipToTheDeadMs', 0, DAY_MS],
  ['pauseGraceMs', 0, DAY_MS],
  ['deadNodeReclaimMs', 0, Number.MAX_SAFE_INTEGER],
] as const;

/** Limits that are integers from 1. */
const COUNTS = [
  'maxMembers',
  'maxPushPulls',
  'maxStreams',
  'maxDecompressedBytes',
  'cpuPercentPerAddress',
  'refutationBurst',
  'indirectPingsPerS',
  'maxPendingPings',
] as const;

/** How much the decoders of messages accept. */
export function wireLimitsOf({ maxMembers, maxDecompressedBytes }: GossipLimits): WireLimits {
  const { maxPacketBytes } = DEFAULT_WIRE_LIMITS;
  return {
    ...DEFAULT_WIRE_LIMITS,
    maxStreamBytes: maxDecompressedBytes,
    maxPacketBytes: Math.min(maxPacketBytes, maxDecompressedBytes),
    // Another member may know a few more.
    maxRecords: 2 * maxMembers,
  };
}

/** @throws {GossipConfigError} with every invalid setting */
export function checkGossipConfig(config: GossipConfig): void {
  const errors: string[] = [];
  for (const [name, min, max] of RANGES) {
    const value = config[name];
    if (!isWhole(value, min, max)) {
      errors.push(`${name} is ${value}: use an integer from ${min} to ${max}`);
    }
  }
  for (const name of COUNTS) {
    const value = config.limits[name];
    if (!isWhole(value, 1)) {
      errors.push(`limits.${name} is ${value}: use an integer that is at least 1`);
    }
  }
  const { min, max, current } = config.delegateVersions;
  if (![min, max, current].every((version) => isWhole(version, 0, 255))) {
    errors.push(`delegateVersions are ${min}, ${max}, ${current}: use integers from 0 to 255`);
  } else if (current < min || current > max) {
    errors.push(`delegateVersions.current is ${current}: it must be from ${min} to ${max}`);
  }
  const labelBytes = new TextEncoder().encode(config.label).length;
  if (labelBytes > MAX_LABEL_BYTES) {
    errors.push(`label has ${labelBytes} bytes: use at most ${MAX_LABEL_BYTES}`);
  }
  for (const text of config.cidrsAllowed) {
    if (parseNetwork(text) === undefined) {
      errors.push(`cidrsAllowed has ${JSON.stringify(text)}: write a network such as 10.0.0.0/8`);
    }
  }
  const { compressionAlgorithm = 'lzw', zoneRouting } = config;
  if (!['lzw', 'snappy'].includes(compressionAlgorithm)) {
    errors.push(
      `compressionAlgorithm is ${JSON.stringify(compressionAlgorithm)}: use lzw or snappy`,
    );
  }
  if (zoneRouting !== undefined) errors.push(...validateZoneRouting(zoneRouting));
  if (errors.length > 0) throw new GossipConfigError(errors);
}

function validateZoneRouting({ zone, role }: ZoneRouting): readonly string[] {
  const errors: string[] = [];
  const bytes = new TextEncoder().encode(zone).length;
  if (bytes < 1 || bytes > MAX_ZONE_BYTES) {
    errors.push(`zoneRouting.zone has ${bytes} bytes: use 1 to ${MAX_ZONE_BYTES}`);
  }
  if (!['member', 'bridge'].includes(role)) {
    errors.push(`zoneRouting.role is ${JSON.stringify(role)}: use member or bridge`);
  }
  return errors;
}

function isWhole(value: number, min: number, max: number = Number.POSITIVE_INFINITY): boolean {
  return Number.isInteger(value) && value >= min && value <= max;
}
