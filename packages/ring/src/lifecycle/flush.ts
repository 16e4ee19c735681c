import { timeoutSignal, untilAborted } from '@ml/runtime';
import type { CommonLifecyclerOptions } from './types.ts';

/** Leaves time to unregister within Kubernetes' grace period of 30 s. */
const DEFAULT_TIMEOUT_MS = 20_000;
const WARNING_INTERVAL_MS = 5000;

/** Runs the program's `flush`. @throws {TimeoutError} or what it throws */
export async function runFlush({
  flush,
  flushTimeoutMs,
  runtime,
  name,
}: CommonLifecyclerOptions): Promise<void> {
  if (!flush) return;
  const what = `the flush of ring ${JSON.stringify(name)}`;
  using limit = timeoutSignal(runtime, { limitMs: flushTimeoutMs ?? DEFAULT_TIMEOUT_MS, what });
  const { signal } = limit;
  if (flushTimeoutMs !== undefined) {
    await untilAborted(Promise.resolve(flush({ signal })), signal, what);
    return;
  }
  // Unasked, we must not abandon a long flush: the program would exit in the middle of it, and lose data.
  using _warnings = runtime.timers.every(WARNING_INTERVAL_MS, () =>
    runtime.log.warn(
      { ring: name },
      'close() is still waiting for flush(): make it honour its signal, or set flushTimeoutMs',
    ),
  );
  await flush({ signal });
}
