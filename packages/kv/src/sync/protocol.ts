import type { GossipConfig, Member } from '@ml/gossip';

/**
 * The highest delegate version of a store that understands sync messages. dskit and earlier releases announce 0, and relay
 * any number. It is far from those that a program would choose for a protocol of its own. K-80
 */
const SYNC_VERSION = 109;

export function understandsSync({ protocol }: Member): boolean {
  return protocol.dMax === SYNC_VERSION;
}

/** The settings that announce it, unless the program has versions of its own, or wants gossip as in Go. */
export function announcingSync(config: GossipConfig): GossipConfig {
  const { newsAtOnce, delegateVersions } = config;
  if (!newsAtOnce || delegateVersions?.max !== 0) return config;
  return { ...config, delegateVersions: { ...delegateVersions, max: SYNC_VERSION } };
}
