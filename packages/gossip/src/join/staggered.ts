import { Deferred, type Runtime } from '@ml/runtime';

/** How long an attempt has to itself. The connection attempt delay of RFC 8305. */
export const ATTEMPT_DELAY_MS = 250;

export interface StaggerOptions {
  readonly runtime: Runtime;
  /** Whether no more attempts are needed. Those that are running continue. Default: never. */
  readonly isOver?: () => boolean;
  /** The same, asked only when all have begun and the last has had `afterMs`. Default: wait for all. */
  readonly giveUp?: { readonly afterMs: number; readonly when: () => boolean };
}

/**
 * Tries the items in order. The next begins when the previous one has ended or has had 250 ms, so a silent address does not
 * hold up the others. Rejects with the first error of an attempt. G-18
 */
export async function staggered<T>(
  items: readonly T[],
  attempt: (item: T) => Promise<void>,
  { runtime, isOver = () => false, giveUp }: StaggerOptions,
): Promise<void> {
  const errors: unknown[] = [];
  let running = 0;
  let changed = new Deferred<void>();
  const isDone = (): boolean => errors.length > 0 || isOver();
  /** Waits until an attempt's end makes `condition` true, or for `limitMs`. */
  const until = async (condition: () => boolean, limitMs?: number): Promise<void> => {
    let isLate = false;
    const expire = (): void => {
      isLate = true;
      changed.resolve();
    };
    using _limit = limitMs === undefined ? undefined : runtime.timers.after(limitMs, expire);
    while (!(isLate || isDone() || condition())) {
      changed = new Deferred();
      await changed.promise;
    }
  };
  for (const [at, item] of items.entries()) {
    if (isDone()) break;
    let hasEnded = false;
    running += 1;
    void attempt(item)
      .catch((error: unknown) => void errors.push(error))
      .then(() => {
        hasEnded = true;
        running -= 1;
        changed.resolve();
      });
    if (at < items.length - 1) await until(() => hasEnded, ATTEMPT_DELAY_MS);
  }
  if (giveUp !== undefined) await until(() => running === 0, giveUp.afterMs);
  await until(() => running === 0 || giveUp?.when() === true);
  if (errors.length > 0) throw errors[0];
}
