import type { GossipConfig, Member } from '@ml/gossip';

/**
 * What a store announces as its highest delegate version. dskit and releases before 0.6.0 announce 0, and relay any number.
 * It is far from those that a program would choose for a protocol of its own. K-80
 */
const SYNC_VERSION = 110;
/** Versions up to this one only add messages, which this one ignores. */
const LAST_COMPATIBLE_VERSION = 119;
/** That of 0.6.0, which has the same digests but other packets. */
const DIGESTS_ONLY_VERSION = 109;

/** Whether a member may be sent sync packets. */
export function understandsSync({ protocol: { dMax } }: Member): boolean {
  return dMax >= SYNC_VERSION && dMax <= LAST_COMPATIBLE_VERSION;
}

/** Whether a member answers a push/pull that starts with digests. */
export function understandsDigests(member: Member): boolean {
  return understandsSync(member) || member.protocol.dMax === DIGESTS_ONLY_VERSION;
}

/** The settings that announce the version, unless the program has versions of its own, or wants gossip as in Go. */
export function announcingSync(config: GossipConfig): GossipConfig {
  const { newsAtOnce, delegateVersions } = config;
  if (!newsAtOnce || delegateVersions?.max !== 0) return config;
  return { ...config, delegateVersions: { ...delegateVersions, max: SYNC_VERSION } };
}
