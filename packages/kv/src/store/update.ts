import { synchronous } from '@ml/runtime';
import { CasMergeError } from '../errors.ts';

/** @throws {CasMergeError} if the update function of a CAS has returned a promise */
export function refuseAsyncUpdate(key: string, next: unknown): void {
  try {
    synchronous(next, 'the update function of cas()');
  } catch (cause) {
    throw new CasMergeError(key, { cause });
  }
}
