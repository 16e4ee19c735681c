import { type Runtime, sleep } from '@ml/runtime';

/** Work stops after this time in one turn of the event loop. Several such works can share a turn. */
const TURN_MS = 10;

/** Work that may be interrupted wherever it yields, which it does every few milliseconds. */
export type Steps<T> = Generator<void, T>;

/**
 * Does the work in as many turns of the event loop as it needs. Work that ends in the first turn gives its result
 * without a promise. That is always so in virtual time, in which work takes no time.
 */
export function inTurns<T>(
  runtime: Pick<Runtime, 'clock' | 'timers'>,
  steps: Steps<T>,
): T | Promise<T> {
  const endsAt = runtime.clock.now() + TURN_MS;
  do {
    const step = steps.next();
    if (step.done) return step.value;
  } while (runtime.clock.now() < endsAt);
  return sleep(runtime, 0).then(() => inTurns(runtime, steps));
}

/** Does the work without interruption. */
export function atOnce<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}
