import type { Timers } from './runtime.ts';
import { unfakedTimers } from './unfaked-timers.ts';

/** Waits for `work`, which never rejects, for at most `limitMs`. */
type DisposalWait = (work: Promise<void>, limitMs: number) => Promise<void>;

const virtualWaits = new WeakMap<Timers, DisposalWait>();

/**
 * Waits for the work at the end of an `await using` block, for at most `limitMs`. A test cannot advance its time there.
 * So the limit also passes under fake timers, and virtual time advances by itself. It ignores a rejection of `work`.
 */
export function awaitDisposal(
  timers: Timers,
  work: Promise<unknown>,
  limitMs: number,
): Promise<void> {
  const ended = Promise.allSettled([work]).then(() => {});
  return (
    virtualWaits.get(timers)?.(ended, limitMs) ?? within(unfakedTimers(timers), ended, limitMs)
  );
}

export function setDisposalWait(timers: Timers, wait: DisposalWait): void {
  virtualWaits.set(timers, wait);
}

/** Resolves when `work` does, or after `limitMs`. */
export async function within(timers: Timers, work: Promise<void>, limitMs: number): Promise<void> {
  const limit = Promise.withResolvers<void>();
  using _timer = timers.after(limitMs, limit.resolve);
  await Promise.race([work, limit.promise]);
}
