/** Node drains its tick and microtask queues between two immediates, so one turn of the event loop can serve this many steps. */
const BATCH = 32;

const waiting: (() => void)[] = [];
let scheduled = 0;

/**
 * Calls `step` until it returns a result or throws. Each call is a macrotask, as the callback of a real timer is: its
 * `process.nextTick` callbacks run next, then its promise continuations, and all before the next call.
 */
export function repeatBetweenContinuations<T>(step: () => T | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const run = (): void => {
      // Before the step, so that no immediate inherits an async context that the step enters.
      reserve(waiting.length + 1);
      try {
        const result = step();
        if (result === undefined) enqueue(run);
        else resolve(result);
      } catch (error) {
        reject(error);
      }
    };
    enqueue(run);
  });
}

function enqueue(run: () => void): void {
  reserve(waiting.push(run));
}

function reserve(count: number): void {
  if (count <= scheduled) return;
  scheduled += BATCH;
  for (let made = 0; made < BATCH; made++) setImmediate(runOne);
}

function runOne(): void {
  scheduled--;
  waiting.shift()?.();
}
