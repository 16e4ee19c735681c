import type { Runtime, Timer, Timers } from '@ml/runtime';
import type { Progress } from './core/progress.ts';

/** A {@link Progress} time with timers, for `sleep` and `timeoutSignal`. */
export interface TimeoutClock extends Pick<Progress, 'sleepMs'> {
  /** Only `after` runs on this clock. */
  readonly timers: Timers;
  now(monotonicMs?: number): number;
}

export function timeoutClock({ clock, timers }: Runtime, progress: Progress): TimeoutClock {
  const now = (monotonicMs: number = clock.now()): number => progress.at(monotonicMs);
  const after = (ms: number, run: () => void): Timer => {
    const endsAt = now() + ms;
    const check = (): void => {
      const sleepMs = progress.sleepMs(endsAt - now());
      if (sleepMs > 0) timer = timers.after(sleepMs, check);
      else run();
    };
    let timer = timers.after(ms, check);
    return { deadline: timer.deadline, [Symbol.dispose]: () => timer[Symbol.dispose]() };
  };
  return {
    now,
    sleepMs: (ms) => progress.sleepMs(ms),
    timers: { after, every: (ms, run, options) => timers.every(ms, run, options) },
  };
}

/**
 * As `timers.after`, but the sockets are read first. A plain timer would not see an answer that arrived during a long turn.
 * @param onDue called before they are read
 */
export function afterPoll(
  timers: Timers,
  ms: number,
  run: () => void,
  onDue?: () => void,
): Disposable {
  let timer = timers.after(ms, () => {
    onDue?.();
    timer = timers.after(0, run);
  });
  return { [Symbol.dispose]: () => timer[Symbol.dispose]() };
}
