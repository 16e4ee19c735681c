export { decodeZoneMeta, type ZoneRouting } from '@ml/wire';
export {
  type GossipConfig,
  type GossipLimits,
  gossipPresets,
  type LifeguardConfig,
} from './config.ts';
export { type Broadcast, BroadcastQueue } from './core/broadcast-queue.ts';
export { retransmitLimit } from './core/formulas.ts';
export type {
  AliveDelegate,
  ConflictDelegate,
  Delegate,
  DelegateOptions as Delegates,
  MergeDelegate,
  PingDelegate,
} from './delegate.ts';
export {
  ExchangeError,
  GossipConfigError,
  JoinAddressError,
  JoinError,
  MemberlistClosedError,
  MergeRefusedError,
  MetaTooLongError,
  NoResponseError,
  RemoteRefusalError,
} from './errors.ts';
export type {
  Accusation,
  Member,
  MemberEvent,
  MemberState,
  ProtocolVersions,
  SuspicionReason,
} from './events.ts';
export { type JoinAddress, parseJoinAddress } from './join/address.ts';
export {
  checkGossipConfig,
  createGossipMetrics,
  type LegacyMemberEvent,
  type LegacyMemberlist,
} from './legacy/index.ts';
export { MemberPool } from './member-pool.ts';
export {
  createMemberlist,
  type Memberlist,
  type ResolveHost,
  type SpreadOptions,
} from './memberlist.ts';
export type { MemberlistOptions } from './memberlist-options.ts';
export type { GossipGauges, GossipMetrics, RejectReason } from './metrics.ts';
export { uniqueName } from './unique-name.ts';
export type { CompressionAlgorithm } from './wire/compress.ts';
export type { Keyring } from './wire/encryption.ts';
