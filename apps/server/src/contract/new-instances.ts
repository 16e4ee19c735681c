/** Why an instance that is ACTIVE can have no tokens, beside others that have some. */
export const NO_TOKENS_YET =
  'In a ring with data, a new instance shows its tokens once all readers must know it: when a majority of the replicas has been healthy for a heartbeat timeout. If that does not happen, restart or forget the unhealthy instances.';
