import { AGEING_MS, type CounterResets } from '../counters/resets.ts';
import type { KvMetrics } from '../metrics.ts';
import type { KvStore } from '../store/store.ts';
import type { AllKvOptions } from './options.ts';

/** Starts the timers that notify watchers in batches, purge deleted keys, and age the resets of counters. */
export function startHousekeeping(
  store: KvStore,
  resets: CounterResets,
  metrics: KvMetrics,
  { runtime, notifyIntervalMs, deletedKeyTimeoutMs }: AllKvOptions,
): Disposable[] {
  const timers: Disposable[] = [runtime.timers.every(AGEING_MS, () => resets.age())];
  if (notifyIntervalMs > 0) {
    const notify = (): void => {
      const keys = store.watchers.flush();
      if (keys > 0) metrics.pendingKeyNotifications.set(keys);
    };
    timers.push(runtime.timers.every(notifyIntervalMs, notify));
  }
  if (deletedKeyTimeoutMs > 0) {
    timers.push(runtime.timers.every(deletedKeyTimeoutMs, () => store.purge()));
  }
  return timers;
}
