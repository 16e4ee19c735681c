import { MlError } from '@ml/runtime';

/**
 * A lock was not granted, because too many are held or awaited. It is also the reason of a lock's signal when the lock is
 * lost, which is expected in a partition or after a pause.
 */
export class LockError extends MlError<'ML_CLUSTER_LOCK'> {
  constructor(name: string, problem: string) {
    super('ML_CLUSTER_LOCK', `the lock ${JSON.stringify(name)} ${problem}`);
  }
}
