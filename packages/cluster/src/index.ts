export { NotReadyInTimeError, type ReadyOptions, TimeoutError } from '@ml/runtime';
export type { ClusterTls } from '@ml/transport/node';
export type {
  Cluster,
  ClusterEvent,
  ClusterMember,
  MessageHandler,
  RequestOptions,
} from './api.ts';
export type { ClusterMap } from './maps/cluster-map.ts';
export type { Detector } from './members/detector.ts';
export {
  ClusterOptionsError,
  HandlerExistsError,
  MapValueError,
  MemberGoneError,
  MessageDataError,
  QueueFullError,
  RemoteError,
} from './errors.ts';
export { type JoinClusterOptions, joinCluster } from './node-join-cluster.ts';
export { FireError, NoMajorityError } from './jobs/errors.ts';
export type { Once, OnceOptions } from './jobs/types.ts';
export type { StandardSchema } from './standard-schema.ts';
