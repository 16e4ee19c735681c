import { MlError } from '@ml/runtime';

// The codes of these errors begin with `ML_KV`, because programs get the errors from `@ml/kv`.

/** No member answered when the store started. Nothing is left running. */
export class FastJoinError extends MlError<'ML_KV_FAST_JOIN'> {
  constructor(reason: string, options?: ErrorOptions) {
    super('ML_KV_FAST_JOIN', `no member was reached at startup: ${reason}`, options);
  }
}

/** An attempt to join the cluster reached nobody. */
export class ClusterJoinError extends MlError<'ML_KV_JOIN'> {
  constructor(reason: string, options?: ErrorOptions) {
    super('ML_KV_JOIN', `could not join the cluster: ${reason}`, options);
  }
}
