export { decodeZoneMeta, type ZoneRouting } from '@ml/wire';
export type { GossipLimits, LifeguardConfig } from './config.ts';
export { type Broadcast, BroadcastQueue } from './core/broadcast-queue.ts';
export { retransmitLimit } from './core/formulas.ts';
export type {
  AliveDelegate,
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
  type ConflictDelegate,
  checkGossipConfig,
  createGossipMetrics,
  createMemberlist,
  type Delegate,
  type Delegates,
  type GossipConfig,
  type GossipGauges,
  type GossipMetrics,
  gossipPresets,
  type LegacyMemberEvent,
  type LegacyMemberlist,
  type MemberlistOptions,
  MemberPool,
  type RejectReason,
} from './legacy/index.ts';
export type {
  Memberlist,
  ResolveHost,
  SpreadOptions,
} from './memberlist.ts';
export { uniqueName } from './unique-name.ts';
export type { CompressionAlgorithm } from './wire/compress.ts';
export type { Keyring } from './wire/encryption.ts';
