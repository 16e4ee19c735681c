import { type ClusterConfig, clusterSection, refuseDnsPrefix } from '@ml/cluster/config';
import { ConfigError, mount, resolveConfig, type SectionOf } from '@ml/config';
import { joinEntries as splitEntries } from '@ml/dns-discovery';
import { type MemberlistKvConfig, memberlistKvConfig } from '@ml/kv';
import { type RingBlockConfig, ringConfig } from '@ml/ring';
import { ringSection } from '@ml/ring/config';
import { type TcpTransportConfig, tcpTransportConfig } from '@ml/transport';
import { type ServerConfig as Current, serverSection } from '../config/server-config.ts';

/** @deprecated See {@link ServerConfig}. */
export type HttpConfig = Pick<
  Current['server'],
  'httpListenAddress' | 'httpListenPort' | 'logFormat' | 'logLevel'
>;

/** @deprecated See {@link ServerConfig}. */
export interface ExtrasConfig {
  readonly metrics: { readonly namespace: string };
  readonly cluster: { readonly rejoinIntervalMs: number };
  readonly dns: { readonly keepLastGoodMs: number };
  readonly limits: { readonly dropBadDigest: boolean };
  readonly compat: { readonly strict: boolean };
}

/** @deprecated Use `memberlist` of `ClusterConfig`, which holds the keys of both parts. */
export interface MemberlistBlock {
  readonly kv: MemberlistKvConfig;
  readonly transport: Omit<TcpTransportConfig, 'bindAddresses' | 'bindAddrs'> & {
    readonly bindAddrs: readonly string[];
  };
}

/** @deprecated Use `ClusterConfig` of `@ml/cluster/config` and `RingFlags` of `@ml/ring/config`. */
export interface ServerConfig extends ExtrasConfig {
  readonly server: HttpConfig;
  readonly memberlist: MemberlistBlock;
  readonly ring: RingBlockConfig & { readonly joinForeign?: boolean };
}

const { httpListenAddress, httpListenPort, logFormat, logLevel } = serverSection.server.section;
const { cluster, dns, limits, compat } = clusterSection;

/** @deprecated Use `clusterSection` of `@ml/cluster/config` and `ringSection` of `@ml/ring/config`. */
export const serverConfig: SectionOf<ServerConfig> = {
  server: mount({ httpListenAddress, httpListenPort, logFormat, logLevel }, { yaml: 'server' }),
  memberlist: mount(
    { kv: mount(memberlistKvConfig), transport: mount(tcpTransportConfig) },
    { yaml: 'memberlist' },
  ),
  ring: mount({ ...ringConfig, joinForeign: ringSection.joinForeign }, { yaml: 'ring' }),
  metrics: mount({ namespace: serverSection.metrics.section.namespace }, { yaml: 'metrics' }),
  cluster: { ...cluster, section: { rejoinIntervalMs: cluster.section.rejoinIntervalMs } },
  dns,
  limits: { ...limits, section: { dropBadDigest: limits.section.dropBadDigest } },
  compat,
};

/** @throws {ConfigError} @deprecated `clusterSection` of `@ml/cluster/config` checks its values when they are loaded. */
export function checkServerConfig(config: ServerConfig): void {
  const faults: ConfigError['faults'][number][] = [];
  try {
    clusterConfigOf(config);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    faults.push(...error.faults);
  }
  const report = (message: string): void => void faults.push({ source: 'check', message });
  refuseDnsPrefix(config.server.httpListenAddress, '-server.http-listen-address', report);
  refuseDnsPrefix(config.ring.instanceAddr, '-ring.instance-addr', report);
  if (faults.length > 0) throw new ConfigError(faults);
}

/** Converts to the form that `@ml/cluster/config` takes. @throws {ConfigError} */
export function clusterConfigOf({
  memberlist,
  cluster,
  dns,
  limits,
  compat,
}: ServerConfig): ClusterConfig {
  const { advertiseAddr, clusterLabel, clusterLabelVerificationDisabled, bindAddrs, ...same } = {
    ...memberlist.kv,
    ...memberlist.transport,
  };
  const renamed = {
    advertiseAddress: advertiseAddr,
    label: clusterLabel,
    labelVerificationDisabled: clusterLabelVerificationDisabled,
    bindAddresses: bindAddrs,
  };
  return resolveConfig(clusterSection, {
    memberlist: { ...same, ...renamed },
    cluster,
    dns,
    limits,
    compat,
  });
}

/** @deprecated Pass `joinMembers` as `join`, which splits it at commas. */
export function joinEntries(config: ServerConfig): readonly string[] {
  return splitEntries(config.memberlist.kv.joinMembers);
}

/** @deprecated See {@link effectiveExtras}. */
export interface EffectiveExtras {
  readonly clusterRejoinIntervalMs: number;
  readonly keepLastGoodMs: number;
  readonly dropBadDigest: boolean;
}

/** @deprecated Use `clusterOptions` and `tcpTransportOptions` of `@ml/cluster/config`. */
export function effectiveExtras(config: ServerConfig): EffectiveExtras {
  const { strict } = config.compat;
  return {
    clusterRejoinIntervalMs: strict ? 0 : config.cluster.rejoinIntervalMs,
    keepLastGoodMs: strict ? 0 : config.dns.keepLastGoodMs,
    dropBadDigest: !strict && config.limits.dropBadDigest,
  };
}
