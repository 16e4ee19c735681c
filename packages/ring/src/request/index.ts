/** Requests to the replicas of keys: writes in batches, and reads that wait for a quorum. */
export { type BatchOptions, type BatchRing, doBatch, type SendKeys } from './batch.ts';
export {
  BatchFailedError,
  CallCancelledError,
  type CallCancelReason,
  QuorumFailedError,
  type ReplicaFailure,
  ReplicaStatusError,
} from './errors.ts';
export {
  type AskReplica,
  doMultiUntilQuorum,
  doUntilQuorum,
  type QuorumCallOptions,
  type QuorumOptions,
} from './quorum.ts';
