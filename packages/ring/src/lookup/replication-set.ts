import type { InstanceDesc } from '../model/instance.ts';

/**
 * The instances to query, and how many of them may fail. At least one of {@link maxErrors} and
 * {@link maxUnavailableZones} is 0.
 */
export interface ReplicationSet {
  readonly instances: readonly InstanceDesc[];
  /** How many instances may fail. Negative if too few are healthy for a quorum: `@ml/ring/request` refuses such a set. */
  readonly maxErrors: number;
  /** In how many zones instances may fail. */
  readonly maxUnavailableZones: number;
  /** Whether failures count by zone. */
  readonly zoneAwarenessEnabled: boolean;
}
