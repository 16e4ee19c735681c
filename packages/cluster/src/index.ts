export { GossipConfigError } from '@ml/gossip';
export { FastJoinError, KvClosedError, ValuesFileError } from '@ml/kv';
export { MetricError } from '@ml/metrics';
export {
  AbortedError,
  MlError,
  NotReadyInTimeError,
  type ReadyOptions,
  TimeoutError,
} from '@ml/runtime';
export { AdvertiseError, BindError, TlsConfigError } from '@ml/transport';
export type { ClusterTls } from '@ml/transport/node';
export type { Cluster } from './api.ts';
export type { SchemaIssue, SchemaResult, StandardSchema } from './encoding/standard-schema.ts';
export {
  ClusterOptionsError,
  HandlerExistsError,
  MapLimitError,
  MapValueError,
  MemberGoneError,
  MessageDataError,
  OverloadedError,
  QueueFullError,
  RemoteError,
} from './errors.ts';
export type { ClusterStatus, StatusReason } from './health/status.ts';
export { FireError, JobStoreError, NoMajorityError } from './jobs/errors.ts';
export type { JobStore } from './jobs/store.ts';
export type {
  DrainOptions,
  EveryOptions,
  JobContext,
  JobRun,
  JobSchedule,
  Once,
  OnceOptions,
} from './jobs/types.ts';
export type { LockStore } from './locks/arbiter.ts';
export { LockError } from './locks/errors.ts';
export type { Leadership, Lock, LockOptions, Locks, LocksOptions } from './locks/types.ts';
export type { ClusterMap, MapChange, MapSetOptions, MapWriteOptions } from './maps/cluster-map.ts';
export type { PersistOptions } from './maps/persistence/options.ts';
export { type MapStore, PersistError } from './maps/persistence/store.ts';
export type { MapSettings } from './maps/settings.ts';
export type { Detector } from './members/detector.ts';
export type { LeaveOptions } from './members/leave-options.ts';
export type { ClusterEvent, ClusterMember } from './members/members.ts';
export type { MemorySettings } from './memory/budget.ts';
export type { MessageHandler, RequestOptions, Subscription } from './messages/messages.ts';
export type { Topic, TopicSchema } from './messages/topic.ts';
export type {
  ShardedCallOptions,
  ShardedMap,
  ShardedMapOptions,
  ShardedUpdateOptions,
  ShardedWriteOptions,
} from './sharded/types.ts';
export type { DrainableServer } from './shutdown/drainable-server.ts';
export type { ShutdownOptions } from './shutdown/shutdown.ts';
export { type JoinClusterOptions, joinCluster } from './wiring/node-join-cluster.ts';
