import type { Runtime } from '@ml/runtime';
import { onAbort } from '@ml/runtime/internal';
import { effectivePeriodMs } from './period.ts';

/**
 * Calls `beat` once a period until the signal aborts, unless the last call is still in progress. `beat` must not reject.
 * @returns a function that tells whether a heartbeat is due and has not been written yet
 */
export function startHeartbeatTimer(
  { clock, timers }: Runtime,
  periodMs: number,
  signal: AbortSignal,
  beat: () => Promise<void>,
): () => boolean {
  let isBeating = false;
  const timer = timers.every(effectivePeriodMs(periodMs), () => {
    if (isBeating) return;
    isBeating = true;
    void beat().then(() => {
      isBeating = false;
    });
  });
  onAbort(signal, () => timer[Symbol.dispose]());
  return () => isBeating || timer.deadline <= clock.now();
}
