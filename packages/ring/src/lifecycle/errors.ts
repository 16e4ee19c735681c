import { MlError } from '@ml/runtime';
import type { InstanceState } from '../model/instance-state.ts';

/** The requested state transition is not allowed. Nothing was changed. */
export class StateTransitionError extends MlError<'ML_RING_STATE_TRANSITION'> {
  constructor(from: InstanceState, to: InstanceState) {
    super(
      'ML_RING_STATE_TRANSITION',
      `changing instance state from ${from} to ${to} is not allowed`,
    );
  }
}

/** The lifecycler is closed. Nothing was changed. */
export class LifecyclerClosedError extends MlError<'ML_RING_LIFECYCLER_CLOSED'> {
  constructor(ring: string) {
    super('ML_RING_LIFECYCLER_CLOSED', `the lifecycler of ring ${JSON.stringify(ring)} is closed`);
  }
}

/** The instance could not be registered; `cause` says why. The ring may contain its entry anyway. */
export class JoinRingError extends MlError<'ML_RING_JOIN'> {
  constructor(ring: string, options: ErrorOptions) {
    super('ML_RING_JOIN', `could not join the ring ${JSON.stringify(ring)}`, options);
  }
}

/** Why an instance is not ready. */
export type NotReadyReason =
  | 'no-tokens'
  | 'kv-error'
  | 'no-ring'
  | 'instance-missing'
  | 'duplicate-id'
  | 'heartbeat-stale'
  | 'wrong-state'
  | 'ring-without-tokens'
  | 'waiting';

/** The instance or its ring is not ready for work. The message says what is missing. Expected after a start. */
export class NotReadyError extends MlError<'ML_RING_NOT_READY'> {
  readonly reason: NotReadyReason;

  constructor(reason: NotReadyReason, message: string, options?: ErrorOptions) {
    super('ML_RING_NOT_READY', message, options);
    this.reason = reason;
  }
}

/** Another instance must take its tokens first. Expected while instances start together. */
export class CannotJoinError extends MlError<'ML_RING_CANNOT_JOIN'> {
  constructor(problem: string) {
    super('ML_RING_CANNOT_JOIN', problem);
  }
}

/** Stored tokens cannot be read, written or deleted. The message says where they are and what is wrong. */
export class TokensStoreError extends MlError<'ML_RING_TOKENS_STORE'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_RING_TOKENS_STORE', message, options);
  }
}
