import { brandError, errorMessage, MlError } from '@ml/runtime';
import type { InstanceDesc } from '../model/instance.ts';

/** The most replicas that an error message lists. */
const MAX_LISTED = 10;

/** A request to one replica that failed. */
export interface ReplicaFailure {
  readonly instance: InstanceDesc;
  readonly error: unknown;
}

/**
 * Too many replicas failed to reach the quorum. `cause` is the error of the last one; {@link failures} lists all of them
 * in order of arrival. A replica that failed may have done its work anyway. Expected while instances are down.
 */
export class QuorumFailedError extends AggregateError {
  readonly code = 'ML_RING_QUORUM_FAILED' as const;
  readonly failures: readonly ReplicaFailure[];

  constructor(what: string, failures: readonly ReplicaFailure[]) {
    const errors = failures.map(({ error }) => error);
    super(errors, `${what}: ${describe(failures)}`, { cause: errors.at(-1) });
    this.name = 'QuorumFailedError';
    this.failures = failures;
    brandError(this);
  }
}

/**
 * A key of a batch could not be written to enough replicas. Other keys, and some replicas of this key, may have been
 * written. `cause` is the error after which the quorum could not be reached. Expected while instances are down.
 */
export class BatchFailedError extends AggregateError {
  readonly code = 'ML_RING_BATCH_FAILED' as const;
  /** Position of the key in the batch. */
  readonly index: number;
  readonly key: number;
  /** The replicas of the key that had failed by then. */
  readonly failures: readonly ReplicaFailure[];
  /** Whether `cause` is the client's fault, so that a retry is pointless. */
  readonly clientError: boolean;

  constructor(options: {
    readonly index: number;
    readonly key: number;
    readonly failures: readonly ReplicaFailure[];
    readonly clientError: boolean;
    readonly cause: unknown;
  }) {
    const { index, key, failures, cause } = options;
    super(
      failures.map(({ error }) => error),
      `key ${key} (number ${index} of the batch) did not reach enough replicas: ${describe(failures)}`,
      { cause },
    );
    this.name = 'BatchFailedError';
    this.index = index;
    this.key = key;
    this.failures = failures;
    this.clientError = options.clientError;
    brandError(this);
  }
}

/** The callback of `ring.write()` or `ring.read()` has resolved to a `Response` that is not `ok`. It counts as that replica's failure. */
export class ReplicaStatusError extends MlError<'ML_RING_REPLICA_STATUS'> {
  readonly status: number;

  constructor(status: number) {
    super('ML_RING_REPLICA_STATUS', `the replica answered with the HTTP status ${status}`);
    this.status = status;
  }
}

/**
 * Why a call was aborted:
 * - `quorum-reached`: enough replicas have answered
 * - `quorum-failed`: the quorum cannot be reached any more, or an error was terminal
 * - `zone-failed`: another instance of the zone failed, so no answer of the zone counts
 * - `other-set-failed`: another replication set of the same request failed
 * - `released`: the caller no longer needs the call
 */
export type CallCancelReason =
  'quorum-reached' | 'quorum-failed' | 'zone-failed' | 'other-set-failed' | 'released';

const CANCEL_TEXTS: Readonly<Record<CallCancelReason, string>> = {
  'quorum-reached': 'the quorum is reached, this answer is not needed',
  'quorum-failed': 'the quorum cannot be reached',
  'zone-failed': 'another instance of the same zone failed, no answer of this zone counts',
  'other-set-failed': 'another replication set of the same request failed',
  released: 'the caller is done with this call',
};

/**
 * A call to a replica is no longer needed, for example because the quorum was reached. Your callback sees this error as
 * `signal.reason`; `doUntilQuorum` itself never rejects with it.
 */
export class CallCancelledError extends MlError<'ML_RING_CALL_CANCELLED'> {
  readonly reason: CallCancelReason;

  constructor(reason: CallCancelReason, options?: ErrorOptions) {
    super('ML_RING_CALL_CANCELLED', CANCEL_TEXTS[reason], options);
    this.reason = reason;
  }
}

function describe(failures: readonly ReplicaFailure[]): string {
  const shown = failures.slice(0, MAX_LISTED).map(({ instance, error }) => {
    const who = instance.addr === '' ? instance.id : `${instance.id} (${instance.addr})`;
    return `${who}: ${errorMessage(error)}`;
  });
  const more = failures.length - shown.length;
  return shown.join('; ') + (more > 0 ? `; and ${more} more` : '');
}
