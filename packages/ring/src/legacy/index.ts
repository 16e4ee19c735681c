// What the root of the package exported in the first release.

export type {
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  AutoForgetEvent,
} from '../lifecycle/auto-forget.ts';
export type {
  /** @deprecated Use `ClassicLifecyclerOptions` of `@ml/ring/lifecycle`. */
  ClassicLifecyclerOptions as LifecyclerOptions,
} from '../lifecycle/classic.ts';
export {
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  CannotJoinError,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  LifecyclerClosedError,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  NotReadyError,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  type NotReadyReason,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  StateTransitionError,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  TokensStoreError,
} from '../lifecycle/errors.ts';
export {
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  forgetInstance,
} from '../lifecycle/forget.ts';
export {
  /** @deprecated An implementation detail, without a replacement. */
  MAX_SPREAD_ZONES,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  type SpreadMinimizingOptions,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  spreadMinimizingTokenGenerator,
} from '../lifecycle/spread-minimizing.ts';
export {
  /** @deprecated An implementation detail, without a replacement. */
  MAX_SPREAD_NUMBER,
  /** @deprecated An implementation detail, without a replacement. */
  SPREAD_TOKENS,
} from '../lifecycle/spread-tokens.ts';
export {
  /** @deprecated An implementation detail, without a replacement. */
  MAX_STAMP_AHEAD_S,
} from '../lifecycle/stamp.ts';
export {
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  randomTokenGenerator,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  type TakenTokens,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  type TokenGenerator,
} from '../lifecycle/token-generator.ts';
export {
  /** @deprecated Use `tokensFile` of `@ml/ring/node`. */
  formatTokens,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  memoryTokensStore,
  /** @deprecated Use `tokensFile` of `@ml/ring/node`. */
  parseTokens,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  type TokensStore,
} from '../lifecycle/tokens-store.ts';
export type {
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  InstanceIdentity,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  LifecyclerConfig,
  /** @deprecated Import it from `@ml/ring/lifecycle`. */
  ShutdownChoices,
} from '../lifecycle/types.ts';
export { type BatchLookup, KeyBatch, ReplicaBuffer } from '../lookup/buffers.ts';
export type {
  /** @deprecated Use the fields of `TooFewHealthyInstancesError`. */
  QuorumShortage,
} from '../lookup/errors.ts';
export type {
  /** @deprecated Implement `required()` of `ReplicationStrategy`. */
  Candidates,
  MaxErrorsStrategy,
} from '../lookup/replication-strategy.ts';
export {
  /** @deprecated Import it from `@ml/ring/page`. */
  type InstanceStatus,
  /** @deprecated Import it from `@ml/ring/page`. */
  instanceStatuses,
  /** @deprecated Import it from `@ml/ring/page`. */
  type RingStatus,
  /** @deprecated Import it from `@ml/ring/page`. */
  type RingStatusOptions,
  /** @deprecated Import it from `@ml/ring/page`. */
  ringStatus,
  /** @deprecated Import it from `@ml/ring/page`. */
  type ShardStatus,
} from '../lookup/ring-page.ts';
export {
  /** @deprecated An implementation detail, without a replacement. */
  MAX_RING_BYTES,
} from '../model/codec.ts';
export type {
  /** @deprecated Import it from `@ml/ring/model`. */
  RingDifference,
} from '../model/compare.ts';
export {
  /** @deprecated Import it from `@ml/ring/model`. */
  RingDesc,
} from '../model/desc.ts';
export {
  /** @deprecated Import it from `@ml/ring/model`. */
  type InstanceInit,
  /** @deprecated Import it from `@ml/ring/model`. */
  isHeartbeatFresh,
} from '../model/instance.ts';
export type {
  /** @deprecated Import it from `@ml/ring/model`. */
  KnownInstanceState,
} from '../model/instance-state.ts';
export type {
  /** @deprecated An implementation detail, without a replacement. */
  TokenIndex,
} from '../model/token-index.ts';
export {
  /** @deprecated Import it from `@ml/ring/model`. */
  TOKEN_SPACE,
  /** @deprecated Import it from `@ml/ring/model`. */
  Tokens,
} from '../model/tokens.ts';
export {
  /** @deprecated An implementation detail, without a replacement. */
  MAX_PARTITION_RING_BYTES,
  /** @deprecated Import it from `@ml/ring/partition`. */
  partitionRingCodec,
} from '../partition/codec.ts';
export {
  /** @deprecated Import it from `@ml/ring/partition`. */
  PartitionRingDesc,
} from '../partition/desc.ts';
export {
  /** @deprecated Import it from `@ml/ring/partition`. */
  NoActivePartitionError,
  /** @deprecated Import it from `@ml/ring/partition`. */
  NoHealthyOwnerError,
  /** @deprecated Import it from `@ml/ring/partition`. */
  UnknownPartitionError,
} from '../partition/errors.ts';
export type {
  /** @deprecated Use `FollowPartitionRingOptions` of `@ml/ring/partition`. */
  FollowPartitionRingOptions as PartitionRingWatcherOptions,
} from '../partition/follow.ts';
export {
  /** @deprecated Import it from `@ml/ring/partition`. */
  type PartitionRingStatus,
  /** @deprecated Import it from `@ml/ring/partition`. */
  type PartitionStatus,
  /** @deprecated Import it from `@ml/ring/partition`. */
  partitionRingStatus,
} from '../partition/page.ts';
export {
  /** @deprecated Import it from `@ml/ring/partition`. */
  OwnerDesc,
  /** @deprecated Import it from `@ml/ring/partition`. */
  type OwnerFields,
  /** @deprecated Import it from `@ml/ring/partition`. */
  type OwnerState,
  /** @deprecated Import it from `@ml/ring/partition`. */
  PartitionDesc,
  /** @deprecated Import it from `@ml/ring/partition`. */
  type PartitionFields,
  /** @deprecated Import it from `@ml/ring/partition`. */
  type PartitionState,
  /** @deprecated Use `partition.tokens`. */
  partitionTokens,
} from '../partition/partition.ts';
export {
  /** @deprecated Import it from `@ml/ring/partition`. */
  PartitionRing,
} from '../partition/partition-ring.ts';
export {
  /** @deprecated Import it from `@ml/ring/partition`. */
  partitionBatchRing,
} from '../partition/replication-sets.ts';
export {
  /** @deprecated Import it from `@ml/ring/request`. */
  type BatchOptions,
  /** @deprecated Import it from `@ml/ring/request`. */
  type BatchRing,
  /** @deprecated Import it from `@ml/ring/request`. */
  doBatch,
  /** @deprecated Import it from `@ml/ring/request`. */
  type SendKeys,
} from '../request/batch.ts';
export {
  /** @deprecated Import it from `@ml/ring/request`. */
  BatchFailedError,
  /** @deprecated Import it from `@ml/ring/request`. */
  CallCancelledError,
  /** @deprecated Import it from `@ml/ring/request`. */
  type CallCancelReason,
  /** @deprecated Import it from `@ml/ring/request`. */
  QuorumFailedError,
  /** @deprecated Import it from `@ml/ring/request`. */
  type ReplicaFailure,
} from '../request/errors.ts';
export {
  /** @deprecated Import it from `@ml/ring/request`. */
  type AskReplica,
  /** @deprecated Import it from `@ml/ring/request`. */
  doMultiUntilQuorum,
  /** @deprecated Import it from `@ml/ring/request`. */
  doUntilQuorum,
  /** @deprecated Import it from `@ml/ring/request`. */
  type QuorumCallOptions,
  /** @deprecated Import it from `@ml/ring/request`. */
  type QuorumOptions,
} from '../request/quorum.ts';
export {
  /** @deprecated Use `ring.shuffleShard()`. */
  shuffleShardSeed,
} from '../shard/go-rand.ts';
export * from './basic-lifecycler.ts';
export * from './config.ts';
export type { BasicLifecycler } from './entry-fields.ts';
export type { RingMembership, RingMembershipOptions } from './join-ring.ts';
export * from './lifecyclers.ts';
export * from './partitions.ts';
export * from './ring.ts';
