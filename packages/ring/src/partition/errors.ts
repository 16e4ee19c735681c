import { MlError } from '@ml/runtime';

/** The most owners that an error message lists. */
const MAX_LISTED = 10;

/** The partition ring does not hold the partition. */
export class UnknownPartitionError extends MlError<'ML_RING_UNKNOWN_PARTITION'> {
  readonly partitionId: number;

  constructor(partitionId: number) {
    super('ML_RING_UNKNOWN_PARTITION', `partition ${partitionId} does not exist`);
    this.partitionId = partitionId;
  }
}

/**
 * A partition carries no tokens, and this version cannot derive them, so no key can be placed. States and owners are still
 * known. Upgrade `@ml/ring`.
 */
export class UnknownTokenSchemeError extends MlError<'ML_RING_UNKNOWN_TOKEN_SCHEME'> {
  constructor(partitionId: number, scheme: number | string) {
    super(
      'ML_RING_UNKNOWN_TOKEN_SCHEME',
      `partition ${partitionId} has the token scheme ${JSON.stringify(scheme)}, and this version cannot derive its tokens: upgrade, or create partitions with stored tokens`,
    );
  }
}

/** No partition is active, so no key can be written. Expected while the first members start. */
export class NoActivePartitionError extends MlError<'ML_RING_NO_ACTIVE_PARTITION'> {
  constructor() {
    super('ML_RING_NO_ACTIVE_PARTITION', 'no partition of the partition ring is active');
  }
}

/** The partition has no owner that is healthy and in the right state, so its data cannot be read now. */
export class NoHealthyOwnerError extends MlError<'ML_RING_NO_HEALTHY_OWNER'> {
  readonly partitionId: number;
  /** Ids of the owners. */
  readonly owners: readonly string[];

  constructor(partitionId: number, owners: readonly string[]) {
    const who =
      owners.length === 0
        ? 'it has no owners'
        : `unhealthy or unknown: ${owners.slice(0, MAX_LISTED).join(', ')}`;
    super('ML_RING_NO_HEALTHY_OWNER', `partition ${partitionId} has no healthy owner: ${who}`);
    this.partitionId = partitionId;
    this.owners = owners;
  }
}
