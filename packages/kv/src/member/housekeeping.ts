import type { KvMetrics } from '../metrics.ts';
import type { KvStore } from '../store/store.ts';
import type { AllKvOptions } from './options.ts';

/** Starts the timers that notify watchers in batches and purge deleted keys. */
export function startHousekeeping(
  store: KvStore,
  metrics: KvMetrics,
  { runtime, notifyIntervalMs, deletedKeyTimeoutMs }: AllKvOptions,
): Disposable[] {
  const timers: Disposable[] = [];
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
