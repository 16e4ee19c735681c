import { onAbort, timeoutSignal, untilAborted } from '@ml/runtime/internal';
import type { CommonLifecyclerOptions } from './types.ts';

/** The default time limit of `flush`. It leaves time to unregister within Kubernetes' grace period of 30 s. */
const DEFAULT_TIMEOUT_MS = 20_000;
const WARNING_INTERVAL_MS = 5000;

/**
 * Runs the program's `flush`.
 * @throws {TimeoutError} if `flushTimeoutMs` passes, or the error that `flush` throws
 */
export async function runFlush(
  { flush, flushTimeoutMs, runtime, name }: CommonLifecyclerOptions,
  stopped: AbortSignal,
): Promise<void> {
  if (!flush) return;
  const what = `the flush of ring ${JSON.stringify(name)}`;
  // Normally the flush is aborted when the store stops. If the store had stopped before this call, its signal is
  // ignored, so that a program which closes its ring after its store still gets its `flush` run.
  const stop = stopped.aborted ? undefined : stopped;
  using limit = timeoutSignal(runtime, {
    limitMs: flushTimeoutMs ?? DEFAULT_TIMEOUT_MS,
    what,
    signal: stop,
  });
  const { signal } = limit;
  if (flushTimeoutMs !== undefined) {
    await untilAborted(Promise.resolve(flush({ signal })), signal, what);
    return;
  }
  // Without `flushTimeoutMs`, a long flush is awaited. If it were abandoned, the program would exit in the middle of
  // the flush, and lose data.
  using warnings = runtime.timers.every(WARNING_INTERVAL_MS, () =>
    runtime.log.warn(
      { ring: name },
      'close() is still waiting for flush(): make it honour its signal, or set flushTimeoutMs',
    ),
  );
  using _stop = onAbort(stop, () => {
    warnings[Symbol.dispose]();
    limit[Symbol.dispose]();
  });
  await flush({ signal });
}
