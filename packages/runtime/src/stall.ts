import type { Timers } from './runtime.ts';

/** A call that waits for time to pass. */
export interface StallableWait {
  /** What the call waits for, for the error's message. */
  waitingFor(): string | undefined;
  reject(error: Error): void;
}

type Watcher = (wait: StallableWait) => Disposable | undefined;

const watchers = new WeakMap<Timers, Watcher>();

/**
 * Rejects a wait with its reason if the timers are virtual and nothing advances them, as when a test awaits a call
 * without `settle()`. Dispose the result when the wait is over. Real timers cannot stall, and give undefined.
 */
export function rejectIfStalled(timers: Timers, wait: StallableWait): Disposable | undefined {
  return watchers.get(timers)?.(wait);
}

export function setStallWatcher(timers: Timers, watcher: Watcher): void {
  watchers.set(timers, watcher);
}
