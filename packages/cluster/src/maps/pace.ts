import { sleep } from '@ml/runtime';
import type { FeatureContext } from '../peers/context.ts';

/** The longest pause. A step that took longer was waiting for something other than the garbage collector. */
const MAX_PAUSE_MS = 2000;

/**
 * Call it between the steps of a bulk load. V8 ends a process whose heap is 80 % full if several collections in a row take most
 * of the time, although the rest would fit. So on a tight heap this idles for as long as the step took.
 */
export async function paceLoad(context: FeatureContext, stepStartedAt: number): Promise<void> {
  const { runtime, memory, signal } = context;
  if (!memory.isTight) return;
  await sleep(runtime, Math.min(MAX_PAUSE_MS, runtime.clock.now() - stepStartedAt), { signal });
}
