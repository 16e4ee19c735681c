import {
  bool,
  bytes,
  durationMs,
  int,
  mount,
  option,
  type SectionOf,
  section,
  stringList,
} from '@ml/config';
import { hasDnsPrefix, isDynamic, joinEntries, parseSpec } from '@ml/dns-discovery';
import { gossipPresets } from '@ml/gossip';
import {
  type MemberlistKvConfig,
  memberlistKvDefaults,
  memberlistKvOptions,
  memberlistKvSection,
} from '@ml/kv/config';
import { errorMessage, splitOptions } from '@ml/runtime';
import type { TcpTransportConfig, TcpTransportSettings } from '@ml/transport';
import { tcpTransportSection } from '@ml/transport/config';
import { type ClusterOptions, clusterDefaults } from './cluster-node.ts';

/** The `memberlist` block: the options of the store, of gossip and of the transport, side by side as in dskit. */
export interface MemberlistConfig extends MemberlistKvConfig, TcpTransportConfig {}

/** How much other members can make this one do, and keep in memory. */
export interface LimitsConfig {
  readonly dropBadDigest: boolean;
  readonly maxKeys: number;
  readonly maxBytes: number;
  readonly maxSenderPercent: number;
  readonly members: number;
  readonly decompressedBytes: number;
  readonly receivedBytes: number;
  readonly connectionsPerAddress: number;
  readonly cpuPerAddress: number;
}

/** The options of a cluster member in flags and YAML. */
export interface ClusterConfig {
  readonly memberlist: MemberlistConfig;
  readonly cluster: {
    readonly rejoinIntervalMs: number;
    readonly persistentConnections?: boolean;
    readonly tlsRequireClientCert: boolean;
    readonly tlsAllowedNames: readonly string[];
  };
  readonly dns: { readonly keepLastGoodMs: number };
  readonly limits: LimitsConfig;
  readonly compat: { readonly strict: boolean };
}

const gossipLimits = gossipPresets.dskit.limits;

const memberlistSection: SectionOf<MemberlistConfig> = section(
  { ...memberlistKvSection, ...tcpTransportSection },
  (config: MemberlistConfig, report) => {
    for (const key of ['joinMembers', 'rejoinSeedNodes'] as const) {
      for (const entry of joinEntries(config[key] ?? []).filter(isDynamic)) {
        try {
          parseSpec(entry);
        } catch (error) {
          report(key, `has a bad entry: ${errorMessage(error)}`);
        }
      }
    }
    refuseDnsPrefix(config.bindAddresses, '-memberlist.bind-addr', (message) =>
      report('bindAddresses', message),
    );
    refuseDnsPrefix(config.advertiseAddress, '-memberlist.advertise-addr', (message) =>
      report('advertiseAddress', message),
    );
  },
);

/** The options of {@link ClusterConfig} with their flags, YAML keys, defaults and help. S-1 S-20 S-21 S-22 */
export const clusterSection: SectionOf<ClusterConfig> = section({
  memberlist: mount(memberlistSection, { yaml: 'memberlist' }),
  cluster: mount(
    section({
      rejoinIntervalMs: option(durationMs({ min: 0 }), {
        flag: 'cluster.rejoin-interval',
        default: clusterDefaults.rejoinMissingIntervalMs,
        category: 'advanced',
        help: 'Time between attempts to join the addresses from -memberlist.rejoin-seed-nodes, or else -memberlist.join, that are not members now. This heals a long partition. 0 turns it off.',
      }),
      persistentConnections: option(bool(), {
        flag: 'cluster.persistent-connections',
        default: true,
        category: 'advanced',
        help: 'Keep a connection open to each other ml-server for gossip packets, which saves CPU time. Members that run other software get one connection per packet, as in dskit.',
      }),
      tlsRequireClientCert: option(bool(), {
        flag: 'cluster.tls-require-client-cert',
        default: false,
        help: 'Refuse members that show no certificate of the authorities in -memberlist.tls-ca-path. If false, as in Pyroscope, everybody who speaks TLS can read and write.',
      }),
      tlsAllowedNames: option(stringList(), {
        flag: 'cluster.tls-allowed-names',
        default: [],
        category: 'advanced',
        help: 'Names and IP addresses of members. Their certificates must contain one of them. This requires client certificates, too. May be given several times. Empty: all certificates of the authorities are accepted.',
      }),
    }),
    { yaml: 'cluster' },
  ),
  dns: mount(
    section({
      keepLastGoodMs: option(durationMs({ min: 0 }), {
        flag: 'dns.keep-last-good',
        default: clusterDefaults.keepLastGoodMs,
        category: 'advanced',
        help: 'How long to keep the last addresses of a name in -memberlist.join that DNS does not find any more. 0 drops them at once.',
      }),
    }),
    { yaml: 'dns' },
  ),
  limits: mount(
    section({
      dropBadDigest: option(bool(), {
        flag: 'limits.drop-bad-digest',
        default: true,
        category: 'advanced',
        help: 'Drop packets with a wrong digest. If false, they are counted but delivered, as in Pyroscope.',
      }),
      maxKeys: option(int({ min: 1 }), {
        flag: 'limits.keys',
        yaml: 'keys',
        default: memberlistKvDefaults.maxKeys,
        category: 'advanced',
        help: 'Number of keys in the store. When it is full, new keys replace those of addresses above -limits.sender-percent, or are refused. Keys that this node uses itself always stay.',
      }),
      maxBytes: option(bytes({ min: 1024 }), {
        flag: 'limits.bytes',
        yaml: 'bytes',
        default: memberlistKvDefaults.maxBytes,
        category: 'advanced',
        help: 'Size of all values in the store, as they are sent. Other nodes refuse a full state above 20 MiB.',
      }),
      maxSenderPercent: option(int({ min: 0, max: 100 }), {
        flag: 'limits.sender-percent',
        yaml: 'sender_percent',
        default: memberlistKvDefaults.maxSenderPercent,
        category: 'advanced',
        help: 'How much of -limits.keys and -limits.bytes one IP address may fill before its keys can be replaced.',
      }),
      members: option(int({ min: 1 }), {
        flag: 'limits.members',
        default: gossipLimits.maxMembers,
        category: 'advanced',
        help: 'Number of members that this node knows, including those that are dead or left. More are ignored.',
      }),
      decompressedBytes: option(bytes({ min: 1 }), {
        flag: 'limits.decompressed-bytes',
        yaml: 'decompressed_bytes',
        default: gossipLimits.maxDecompressedBytes,
        category: 'advanced',
        help: 'Size of one message or full state of another node after decompression. Larger ones are ignored.',
      }),
      receivedBytes: option(bytes({ min: 1 }), {
        flag: 'limits.received-bytes',
        yaml: 'received_bytes',
        default: 48 * 1024 * 1024,
        category: 'advanced',
        help: 'Memory for everything that other nodes are sending at the same time. When it is full, the largest message is dropped.',
      }),
      connectionsPerAddress: option(int({ min: 1 }), {
        flag: 'limits.connections-per-address',
        default: 1024,
        category: 'advanced',
        help: 'Number of connections that one IP address can have open to the gossip port. All addresses together can have 2048.',
      }),
      cpuPerAddress: option(int({ min: 1 }), {
        flag: 'limits.cpu-per-address',
        default: gossipLimits.cpuPercentPerAddress,
        category: 'advanced',
        help: 'CPU time for the messages of one IP address, in percent of one core. From an address that has used more, only probes and news about members are taken for a while.',
      }),
    }),
    { yaml: 'limits' },
  ),
  compat: mount(
    section({
      strict: option(bool(), {
        flag: 'compat.strict',
        default: false,
        category: 'advanced',
        help: 'Behave as Pyroscope does: no -cluster.rejoin-interval, no -dns.keep-last-good, no -cluster.persistent-connections, values of unknown codecs are dropped, and packets with a wrong digest are delivered.',
      }),
    }),
    { yaml: 'compat' },
  ),
});

/** The options of `createTcpTransport` that the configuration decides. */
export function tcpTransportOptions(config: ClusterConfig): Partial<TcpTransportSettings> {
  const { memberlist, cluster, limits, compat } = config;
  const [transport] = splitOptions(memberlist, {
    ...tcpTransportSection,
    advertiseAddress: true,
    advertisePort: true,
  });
  return {
    ...transport,
    requireClientCertificate: cluster.tlsRequireClientCert,
    tlsAllowedNames: cluster.tlsAllowedNames,
    dropBadDigest: limits.dropBadDigest && !compat.strict,
    maxBufferedBytes: limits.receivedBytes,
    maxConnectionsPerAddress: limits.connectionsPerAddress,
  };
}

/** The options of `startCluster` that the configuration decides. `hostname` names the member if it does not. */
export function clusterOptions(
  { memberlist, cluster, dns, limits, compat }: ClusterConfig,
  hostname: string,
): Omit<ClusterOptions, 'runtime' | 'transport' | 'resolver'> {
  const options = memberlistKvOptions(memberlist, hostname);
  return {
    ...options,
    gossip: {
      ...options.gossip,
      limits: {
        ...options.gossip.limits,
        maxMembers: limits.members,
        maxDecompressedBytes: limits.decompressedBytes,
        cpuPercentPerAddress: limits.cpuPerAddress,
      },
    },
    handOverUnknownCodecs: !compat.strict,
    maxKeys: limits.maxKeys,
    maxBytes: limits.maxBytes,
    maxSenderPercent: limits.maxSenderPercent,
    rejoinMissingIntervalMs: compat.strict ? 0 : cluster.rejoinIntervalMs,
    keepLastGoodMs: compat.strict ? 0 : dns.keepLastGoodMs,
  };
}

/**
 * Reports addresses of `flag` that have a DNS discovery prefix: only join entries are looked up. For checks of
 * sections. D-27
 */
export function refuseDnsPrefix(
  addresses: string | readonly string[],
  flag: string,
  report: (message: string) => void,
): void {
  for (const address of [addresses].flat()) {
    if (!hasDnsPrefix(address)) continue;
    const prefix = address.slice(0, address.indexOf('+') + 1);
    report(
      `needs a plain address: ${flag} is ${JSON.stringify(address)}, but DNS discovery prefixes work only in -memberlist.join: write it without ${prefix}`,
    );
  }
}
